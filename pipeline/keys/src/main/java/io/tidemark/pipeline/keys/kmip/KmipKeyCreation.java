package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.kmip.KeyMaterial;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.message.attribute.CryptographicAlgorithm;
import io.tidemark.kmip.message.attribute.ModifyAttribute;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.attribute.UsageMask;
import io.tidemark.kmip.message.operation.Activate;
import io.tidemark.kmip.message.operation.Create;
import io.tidemark.kmip.message.operation.Locate;
import io.tidemark.kmip.message.operation.Register;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.KeyCreator.Outcome;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates a key for Tidemark and activates it, or registers a principal key for pg_tde. Most servers accept a second key with the same name. So the name is searched
 * before and after the creation. A process that then finds another key renames its own and searches again. If two processes
 * create the key at the same time, both may have to try again, but they never leave two keys with this name.
 *
 * <p>No key is destroyed here: a third process may already have encrypted a keyset with it, and opens it by the key's
 * identifier.
 */
final class KmipKeyCreation {
    private static final int BITS = 256;
    private static final UsageMask ENCRYPT_AND_DECRYPT = UsageMask.ENCRYPT.and(UsageMask.DECRYPT);
    private static final int MOST_ATTEMPTS = 4;

    private final KmipAccess server;
    private final KeySearch search;
    private final KeyReading reading;
    private final EventLog events;

    /** @param events receives a warning about keys that are left over */
    KmipKeyCreation(KmipAccess server, KeySearch search, KeyReading reading, EventLog events) {
        this.server = server;
        this.search = search;
        this.reading = reading;
        this.events = events;
    }

    /**
     * Creates the key if there is none. Fails with {@code KmipException} and {@link KeysFailed}. A server that does not answer
     * never counts as one without the key.
     */
    Outcome create(KeyReference reference) {
        Create request = new Create(Attributes.of(
                Attribute.algorithm(CryptographicAlgorithm.AES),
                Attribute.lengthBits(BITS),
                Attribute.usage(ENCRYPT_AND_DECRYPT),
                // The name is cut in the same way as in a search.
                Attribute.pgTdeName(String.valueOf(reference.key()))));
        return attempt(reference, request, Use.REPOSITORY, 1);
    }

    /**
     * Registers the key if there is none with its name, and fails as {@link #create}. The key is not activated, so this needs no
     * right that pg_tde itself does not need.
     *
     * @param key lent
     */
    Outcome register(KeyReference reference, KeyMaterial key) {
        return attempt(
                reference, Register.aes(key, ENCRYPT_AND_DECRYPT, String.valueOf(reference.key())), Use.PG_TDE, 1);
    }

    /** What a key is for. */
    private enum Use {
        REPOSITORY("keys.recipients"),
        PG_TDE("--principal-key");

        /** Where the user names such a key. */
        final String namedIn;

        Use(String namedIn) {
            this.namedIn = namedIn;
        }
    }

    private Outcome attempt(KeyReference reference, RequestPayload<UniqueIdentifier> request, Use use, int attempt) {
        if (attempt > MOST_ATTEMPTS) {
            throw new KeysFailed(
                    Reason.AMBIGUOUS,
                    "another process is creating " + reference.described() + " right now",
                    "run the command again when they are done",
                    null);
        }
        List<UniqueIdentifier> ids = await(search.located(reference));
        if (ids.size() > 1) {
            throw several(ids, reference, use);
        }
        if (ids.size() == 1) {
            if (use == Use.REPOSITORY) {
                makeReady(ids.get(0), reference);
            }
            return Outcome.PRESENT;
        }
        try {
            requireNotArchived(reference);
            return createAlone(reference, request, use) ? Outcome.MADE : attempt(reference, request, use, attempt + 1);
        } catch (KmipException refused) {
            if (!KmipFailure.isNameTaken(refused)) {
                throw refused;
            }
            if (attempt > 1) {
                throw anothers(reference, use, refused);
            }
            return attempt(reference, request, use, attempt + 1);
        }
    }

    /** Refuses the name of an archived key. When that key is recovered, there would be two with the same name. */
    private void requireNotArchived(KeyReference reference) {
        awaitOptional(search.hidden(reference))
                .filter(hidden -> hidden.where() == Locate.Storage.ARCHIVED)
                .ifPresent(archived -> {
                    throw archived.failure(null);
                });
    }

    /** The failure if the server says that the name exists, but does not show the key. */
    private static KeysFailed anothers(KeyReference reference, Use use, KmipException taken) {
        return new KeysFailed(
                Reason.AMBIGUOUS,
                "the server refuses a second " + reference.described() + ", but does not show us the first one: "
                        + KmipRefusals.said(taken),
                "the first one belongs to another owner, or was destroyed. Nothing was made: name another key in "
                        + use.namedIn,
                taken);
    }

    /** Creates a key, and activates it if it is for a repository. Returns false if another process has created one too; our key is then set aside. */
    private boolean createAlone(KeyReference reference, RequestPayload<UniqueIdentifier> request, Use use) {
        UniqueIdentifier own = await(server.ask(request));
        if (!await(search.located(reference)).equals(List.of(own))) {
            setAside(own, reference);
            return false;
        }
        try {
            if (use == Use.REPOSITORY) {
                activate(own);
            }
            return true;
        } catch (KmipException refused) {
            throw halfMade(own, reference, refused);
        }
    }

    /** The key stays at the server. The next run finds it by its name and activates it. */
    private static RuntimeException halfMade(UniqueIdentifier own, KeyReference reference, KmipException refused) {
        return refused.isTransient()
                ? refused
                : new KeysFailed(
                        KmipFailure.reason(refused),
                        KeyReading.identified(reference.key(), own).described() + " was made, and cannot be activated: "
                                + KmipRefusals.said(refused),
                        "allow this client Activate on the server, and run the command again: it will use this key",
                        refused);
    }

    /** Renames our key. If the server cannot do that, the next search finds both and reports them. */
    private void setAside(UniqueIdentifier own, KeyReference reference) {
        String name = KmipKeyProvider.LEFT_OVER + own;
        try {
            awaitDone(server.ask(new ModifyAttribute(
                    own, Attribute.pgTdeName(String.valueOf(reference.key())), Attribute.name(name))));
        } catch (KmipException refused) {
            if (refused.isTransient()) {
                throw refused;
            }
            name = String.valueOf(reference.key());
        }
        events.report(Event.of(KmipKeyEvent.KEY_LEFT_OVER)
                .with("provider", server.settings().name())
                .with("key", reference.described())
                .with("left", own)
                .with("left-as", name));
    }

    /** Checks an existing key, and activates it if necessary. An interrupted run may have left it inactive. */
    private void makeReady(UniqueIdentifier id, KeyReference reference) {
        Optional<State> state = await(reading.found(id, reference)).state();
        KeysFailed unfit = unfit(state, KeyReading.identified(reference.key(), id));
        if (unfit != null) {
            throw unfit;
        }
        if (state.equals(Optional.of(State.PRE_ACTIVE))) {
            activate(id);
        }
    }

    private static @Nullable KeysFailed unfit(Optional<State> state, KeyReference which) {
        if (state.isEmpty()) {
            return null;
        }
        return switch (state.get()) {
            case PRE_ACTIVE, ACTIVE -> null;
            case DEACTIVATED, COMPROMISED ->
                new KeysFailed(
                        Reason.STATE,
                        which.described() + " is there and is " + StateWords.of(state.get())
                                + ": it must not encrypt anything new, and there must not be a second key with its name",
                        "name another key in keys.recipients",
                        null);
            case DESTROYED, DESTROYED_COMPROMISED -> KmipRefusals.lost(which, null);
        };
    }

    /** Activates the key. If the server refuses, another process may have activated it in the meantime. */
    private void activate(UniqueIdentifier id) {
        try {
            awaitDone(server.ask(new Activate(id)));
        } catch (KmipException refused) {
            if (refused.isTransient() || !await(reading.state(id)).equals(Optional.of(State.ACTIVE))) {
                throw refused;
            }
        }
    }

    private KeysFailed several(List<UniqueIdentifier> ids, KeyReference reference, Use use) {
        List<String> found = new ArrayList<>();
        for (UniqueIdentifier id : ids) {
            Optional<State> state = await(reading.found(id, reference)).state();
            found.add(id + " (" + state.map(StateWords::of).orElse("state not reported") + ")");
        }
        return new KeysFailed(
                Reason.AMBIGUOUS,
                found.size() + " keys have the name \"" + reference.key() + "\": " + KeySearch.some(found),
                "an interrupted run may have left one. Name another key in " + use.namedIn + ", or rename all except "
                        + "the one in use, whose identifier `tidemark keys status` shows",
                null);
    }
}
