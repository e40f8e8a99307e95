package io.tidemark.pipeline.tools.kmip;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.operation.Activate;
import io.tidemark.kmip.message.operation.Destroy;
import io.tidemark.kmip.message.operation.Revoke;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipFailure;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.Optional;

/**
 * Activates, revokes and destroys keys. None of this can be undone. Each method returns the key as the server shows it afterwards, because
 * servers have different rules; empty if the server no longer knows the key, as some do after a destruction.
 */
public final class KeyLifecycle {
    private final KmipService service;

    public KeyLifecycle(KmipService service) {
        this.service = service;
    }

    public Optional<Entry> activate(Entry key) {
        return change(key, new Activate(key.id()));
    }

    /** @param message for the server's records; empty for none */
    public Optional<Entry> revoke(Entry key, Revoke.Reason reason, String message) {
        return change(key, new Revoke(key.id(), reason, message, null));
    }

    public Optional<Entry> destroy(Entry key) {
        try {
            return change(key, new Destroy(key.id()));
        } catch (KeysFailed refused) {
            // PyKMIP says that destroying an active key is not permitted, and Cosmian that it is denied.
            if (key.state() == State.ACTIVE
                    && (refused.reason() == Reason.DENIED || refused.reason() == Reason.STATE)) {
                throw new KeysFailed(
                        Reason.STATE,
                        refused.getMessage() + "; the key is active",
                        "revoke the key first with `tidemark kmip revoke`, which also affects everything that uses it",
                        refused);
            }
            throw refused;
        }
    }

    private Optional<Entry> change(Entry key, RequestPayload<UniqueIdentifier> request) {
        awaitDone(service.ask(request)
                .onErrorMap(
                        KeysFailed.class,
                        failure -> KmipFailure.inDoubt(failure, ShownCommand.of("kmip", "get", key.id()))));
        try {
            return Optional.of(await(new KeyLookup(service).entry(key.id())));
        } catch (KeysFailed failure) {
            if (failure.reason() == Reason.ABSENT || failure.reason() == Reason.LOST) {
                return Optional.empty();
            }
            throw KeyCreation.reworded(failure, "the server has done it, and then: " + failure.getMessage());
        }
    }
}
