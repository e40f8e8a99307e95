package io.tidemark.pipeline.workflow.keys;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.kmip.message.operation.Revoke;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.tools.kmip.KeyLifecycle;
import io.tidemark.pipeline.tools.kmip.RecipientKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The plan to revoke or to destroy one key. It exists only if the request has accepted each objection. The methods block. */
public final class KeyRetirement {
    private final Request request;
    private final List<KeyNeed> accepted;

    /**
     * @param revocation why the key is revoked; null to destroy it
     * @param isUnused whether a person has confirmed that no keyset needs a key that was left over
     * @param acceptsNeeds whether to go on although pg_tde needs the key
     */
    public record Request(
            KmipService service, Entry key, @Nullable Revocation revocation, boolean isUnused, boolean acceptsNeeds) {
        /** A revoked key still exists, so only what runs today speaks against that. */
        private boolean accepts(KeyNeed need) {
            return need.kind() != KeyNeed.Kind.REPOSITORY
                    && (acceptsNeeds || revocation != null && need.kind() != KeyNeed.Kind.LIVE);
        }
    }

    /** @param message for the server's records; empty for none */
    public record Revocation(Revoke.Reason reason, String message) {}

    private KeyRetirement(Request request, List<KeyNeed> accepted) {
        this.request = request;
        this.accepted = accepted;
    }

    public static KeyRetirement plan(Site site, Request request, Progress progress) {
        RecipientKeys key = new RecipientKeys(
                request.service(), request.key(), request.revocation() == null ? "kmip destroy" : "kmip revoke");
        key.requireNone(site.configuration().keys(), site::kmip);
        if (!request.isUnused()) {
            key.requireNotLeftOver();
        }
        List<KeyNeed> needs = new KeyNeeds(site, List.of(), progress).of(new AtServer(key));
        if (needs.stream().allMatch(request::accepts)) {
            return new KeyRetirement(request, needs);
        }
        KeyNeed.Kind worst = needs.get(0).kind();
        throw new RefusedForSafety(
                key.command() + " of " + request.key().id() + " is refused: "
                        + needs.stream().map(KeyNeed::text).collect(Collectors.joining("; ")),
                worst.remedy() + (worst == KeyNeed.Kind.REPOSITORY ? "" : ". --even-if-needed accepts the loss"));
    }

    public List<KeyNeed> accepted() {
        return accepted;
    }

    /** Returns the key as the server shows it afterwards; empty if the server no longer knows it. */
    public Optional<Entry> run() {
        KeyLifecycle keys = new KeyLifecycle(request.service());
        Revocation revocation = request.revocation();
        return revocation == null
                ? keys.destroy(request.key())
                : keys.revoke(request.key(), revocation.reason(), revocation.message());
    }

    private record AtServer(RecipientKeys key) implements KeyNeeds.Key {
        @Override
        public boolean hasName(String name) {
            return key.hasName(name);
        }

        /** A key or a provider can be renamed, and a key that moves to another server gets a new identifier. So two of the three are enough. */
        @Override
        public boolean is(RecipientKey recipient) {
            if (!recipient.kind().equals(RecipientKind.KMIP.word())) {
                return false;
            }
            boolean hasId = key.key().id().value().equals(recipient.id());
            boolean hasProvider = key.service().provider().equals(recipient.provider());
            return hasId && hasProvider
                    || (hasId || hasProvider || recipient.id() == null) && hasName(recipient.name());
        }
    }
}
