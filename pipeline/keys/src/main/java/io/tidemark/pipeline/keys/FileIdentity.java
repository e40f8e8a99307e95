package io.tidemark.pipeline.keys;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Opens keysets with the key in a file. The check value of a recipient tells whether the key fits, so a generation with many
 * recipients needs one read of the file and one attempt.
 */
public final class FileIdentity implements Identity {
    // Check values have five bytes, so two keys do not share one by chance. But somebody may have put many recipients
    // with the same check value into a generation.
    private static final int MOST_ATTEMPTS = 4;
    private static final int MOST_RECIPIENTS = 100;

    private final KeyProvider provider;

    public FileIdentity(KeyProvider provider) {
        this.provider = provider;
    }

    @Override
    public String description() {
        return "key file of provider \"" + provider.name() + "\"";
    }

    @Override
    public Mono<SealingKeyset> open(Generation generation) {
        List<FileRecipient> recipients = generation.recipients().stream()
                .filter(FileRecipient.class::isInstance)
                .map(FileRecipient.class::cast)
                .toList();
        if (recipients.isEmpty()) {
            return Mono.empty();
        }
        return provider.fetch(KeyReference.ONLY)
                .onErrorResume(FileIdentity::isAmbiguous, several -> named(recipients))
                .map(key -> {
                    try (key) {
                        return open(recipients, key.bytes(), generation);
                    }
                });
    }

    /** Returns the key for which a recipient was made, from a file with many keys. */
    private Mono<FetchedKey> named(List<FileRecipient> recipients) {
        return Flux.fromIterable(recipients)
                .map(FileRecipient::check)
                .distinct()
                .take(MOST_RECIPIENTS)
                .transform(inTurn(
                        check -> provider.fetch(KeyReference.ONLY.withCheck(check))
                                .onErrorResume(FileIdentity::isAnother, another -> Mono.empty()),
                        1))
                .next()
                .switchIfEmpty(Mono.error(() ->
                        new KeyMismatch(description() + " holds none of the keys for which the generation was made")));
    }

    private static boolean isAmbiguous(Throwable failure) {
        return failure instanceof KeysFailed keys && keys.reason() == KeysFailed.Reason.AMBIGUOUS;
    }

    private static boolean isAnother(Throwable failure) {
        return failure instanceof KeysFailed keys && keys.reason() == KeysFailed.Reason.WRONG;
    }

    @Override
    public Proof proof() {
        return Proof.SHARED_KEY;
    }

    @Override
    public String toString() {
        return description();
    }

    private SealingKeyset open(List<FileRecipient> recipients, SecretBytes key, Generation generation) {
        CheckValue check = CheckValue.of(key);
        List<FileRecipient> ours = recipients.stream()
                .filter(recipient -> recipient.check().equals(check))
                .limit(MOST_ATTEMPTS)
                .toList();
        if (ours.isEmpty()) {
            throw new KeyMismatch(description() + " has check value " + check + ", generation " + generation.number()
                    + " was made for "
                    + recipients.stream()
                            .limit(MOST_ATTEMPTS)
                            .map(recipient -> recipient.check().hex())
                            .collect(Collectors.joining(", ")));
        }
        @Nullable KeyMismatch refused = null;
        for (FileRecipient recipient : ours) {
            try {
                return recipient.unwrap(key, generation.context());
            } catch (KeyMismatch mismatch) {
                refused = mismatch;
            }
        }
        throw new AuthenticationFailed(
                "generation " + generation.number()
                        + " cannot be decrypted with the key that it was made for: it is corrupt, forged, or from another repository",
                refused);
    }
}
