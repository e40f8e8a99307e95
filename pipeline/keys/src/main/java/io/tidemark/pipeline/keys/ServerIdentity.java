package io.tidemark.pipeline.keys;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.KeysetContext;
import io.tidemark.crypto.keyset.ProviderRecipient;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.keyset.Wrapping;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyWrapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Opens keysets with the keys of a key server. The generation says which key it needs, but anybody who can write into
 * the repository can make a generation. So a missing, denied or wrong key only makes the generation invalid, and the number of
 * such attempts in one search is limited. Only a server that does not answer is a failure.
 */
public final class ServerIdentity implements Identity {
    private static final int MOST_ATTEMPTS = 4;
    private static final int MOST_IN_VAIN = 64;

    private final RecipientKind kind;
    private final KeyProvider provider;
    private final @Nullable KeyWrapper wrapper;
    private final AtomicInteger inVain = new AtomicInteger();

    /** @param wrapper decrypts at the server; null if keys are always fetched */
    public ServerIdentity(RecipientKind kind, KeyProvider provider, @Nullable KeyWrapper wrapper) {
        this.kind = kind;
        this.provider = provider;
        this.wrapper = wrapper;
    }

    @Override
    public String description() {
        return kind.word() + " key of provider \"" + provider.name() + "\"";
    }

    @Override
    public Mono<SealingKeyset> open(Generation generation) {
        List<ProviderRecipient> recipients = recipients(generation);
        if (recipients.isEmpty()) {
            return Mono.empty();
        }
        return Mono.defer(() -> {
            List<Throwable> failures = new ArrayList<>();
            return Flux.fromIterable(recipients)
                    .transform(inTurn(
                            recipient -> open(recipient, generation).onErrorResume(failure -> {
                                failures.add(failure);
                                return Mono.empty();
                            }),
                            1))
                    .next()
                    .switchIfEmpty(Mono.defer(() -> Mono.error(verdict(failures))));
        });
    }

    @Override
    public Identity forOneSearch() {
        return new ServerIdentity(kind, provider, wrapper);
    }

    @Override
    public Proof proof() {
        return Proof.SHARED_KEY;
    }

    @Override
    public String toString() {
        return description();
    }

    /**
     * Recipients that name our provider come first. The others may be the same key, because the provider can have another name
     * on another host.
     */
    private List<ProviderRecipient> recipients(Generation generation) {
        return generation.recipients().stream()
                .filter(recipient -> recipient.kind() == kind)
                .map(ProviderRecipient.class::cast)
                .filter(recipient -> recipient.how() == Wrapping.AES_GCM || wrapper != null)
                .sorted(Comparator.comparing(
                        recipient -> recipient.key().provider().equals(provider.name()) ? 0 : 1))
                .limit(MOST_ATTEMPTS)
                .toList();
    }

    private Mono<SealingKeyset> open(ProviderRecipient recipient, Generation generation) {
        if (inVain.get() >= MOST_IN_VAIN) {
            return Mono.error(() -> new KeyMismatch("generation " + generation.number() + " names key \""
                    + recipient.key().name() + "\", and " + MOST_IN_VAIN
                    + " others were tried without success: somebody has put generations there"));
        }
        return (recipient.how() == Wrapping.AES_GCM
                        ? fetched(recipient, generation)
                        : atTheServer(recipient, generation))
                .onErrorMap(KeysFailed.class, this::aboutTheKey);
    }

    private Mono<SealingKeyset> fetched(ProviderRecipient recipient, Generation generation) {
        return provider.fetch(KeyReference.of(recipient.key())).map(key -> {
            try (key) {
                return unwrap(recipient, key, generation);
            }
        });
    }

    private static SealingKeyset unwrap(ProviderRecipient recipient, FetchedKey key, Generation generation) {
        CheckValue named = recipient.key().check();
        try {
            return recipient.unwrap(key.bytes(), generation.context());
        } catch (KeyMismatch mismatch) {
            throw named == null
                    ? mismatch
                    : new AuthenticationFailed(
                            "generation " + generation.number()
                                    + " cannot be decrypted with the key that it was made for: it is corrupt, forged, or from another repository",
                            mismatch);
        }
    }

    private Mono<SealingKeyset> atTheServer(ProviderRecipient recipient, Generation generation) {
        KeyWrapper server = wrapper;
        if (server == null) {
            return Mono.empty();
        }
        KeysetContext context = generation.context();
        return server.unwrap(KeyReference.of(recipient.key()), recipient.wrapped(), context.associatedData())
                .map(json -> {
                    try (json) {
                        return context.open(json);
                    }
                });
    }

    /**
     * Turns a problem with one key into a {@code KeyMismatch}. A server that does not answer or is not trusted stays a failure.
     */
    private Throwable aboutTheKey(KeysFailed failure) {
        return switch (failure.reason()) {
            case UNREACHABLE, UNTRUSTED -> failure;
            case ABSENT, DENIED, AMBIGUOUS, UNNAMED, WRONG, STATE, LOST, UNUSABLE -> {
                inVain.incrementAndGet();
                String hint = failure.hint().map(text -> "; " + text).orElse("");
                yield new KeyMismatch(failure.getMessage() + hint, failure);
            }
        };
    }

    /** Chooses the failure to report. A key that is not available comes before one that does not fit. */
    private static Throwable verdict(List<Throwable> failures) {
        return failures.stream()
                .filter(failure -> !(failure instanceof KeyMismatch))
                .findFirst()
                .orElse(failures.get(0));
    }
}
