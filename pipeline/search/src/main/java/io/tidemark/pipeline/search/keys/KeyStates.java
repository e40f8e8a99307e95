package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.search.keys.KeyHistory.Answer;
import io.tidemark.pipeline.search.keys.KeyHistory.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks providers about keys. A provider that does not answer is asked only once, because the server of an old key may be gone for good. */
public final class KeyStates {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final ConfiguredKeys configured;
    private final PrincipalKeys principals;
    private final Map<String, Answer> unreachable = new HashMap<>();

    public KeyStates(ConfiguredKeys configured, PrincipalKeys principals) {
        this.configured = configured;
        this.principals = principals;
    }

    Answer of(RecipientKey key) {
        if (key.kind().equals(RecipientKind.RECOVERY.word())) {
            return new Answer(State.OFFLINE, null);
        }
        String provider = requireNonNullElse(key.provider(), key.name());
        KeyReference reference = new KeyReference(
                key.provider() == null ? null : key.name(),
                key.id(),
                key.check() == null ? null : new CheckValue(key.check()));
        return ask("keys.provider." + provider, () -> await(configured.stateOf(provider, reference)));
    }

    /** @param header null for a key that only the WAL names */
    Answer of(PrincipalKeyUse use, ProviderFile.@Nullable Provider provider, @Nullable PrincipalKeyHeader header) {
        if (provider == null) {
            return new Answer(State.UNKNOWN, "no stored file of pg_tde describes its provider");
        }
        return ask(use.provider(), () -> {
            try (FetchedKey key = await(
                    header == null
                            ? principals.client(provider).fetch(KeyReference.named(use.key()))
                            : principals.fetch(provider, header))) {
                return key.state();
            }
        });
    }

    private Answer ask(String provider, Supplier<KeyState> asking) {
        Answer before = unreachable.get(provider);
        try {
            return before != null
                    ? before
                    : new Answer(
                            shown(Await.within(PATIENCE, asking, () -> {
                                throw new KeysFailed(
                                        KeysFailed.Reason.UNREACHABLE,
                                        "its provider did not answer within " + PATIENCE.toSeconds() + " s",
                                        null,
                                        null);
                            })),
                            null);
        } catch (TidemarkException failure) {
            KeysFailed.Reason reason = failure instanceof KeysFailed keys ? keys.reason() : KeysFailed.Reason.UNUSABLE;
            Answer answer = new Answer(
                    switch (reason) {
                        case ABSENT, LOST, WRONG -> State.GONE;
                        case STATE -> State.WITHHELD;
                        case DENIED, UNREACHABLE, UNTRUSTED, AMBIGUOUS, UNNAMED, UNUSABLE -> State.UNKNOWN;
                    },
                    failure.getMessage());
            if (reason == KeysFailed.Reason.UNREACHABLE) {
                unreachable.put(provider, answer);
            }
            return answer;
        }
    }

    private static State shown(KeyState state) {
        return switch (state) {
            case NOT_KEPT -> State.PRESENT;
            case PRE_ACTIVE -> State.PRE_ACTIVE;
            case ACTIVE -> State.ACTIVE;
            case DEACTIVATED -> State.DEACTIVATED;
            case COMPROMISED -> State.COMPROMISED;
        };
    }
}
