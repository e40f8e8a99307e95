package io.tidemark.pipeline.keys;

import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryRecipient;
import io.tidemark.crypto.keyset.SealingKeyset;
import java.util.List;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** Opens keysets with the private recovery key. Its file is read again for each use. */
public final class RecoveryIdentity implements Identity {
    private static final int MOST_NAMED = 4;

    private final Mono<RecoveryPrivateKey> key;

    /** @param key gives the key for each subscription, and the subscriber closes it */
    public RecoveryIdentity(Mono<RecoveryPrivateKey> key) {
        this.key = key;
    }

    @Override
    public String description() {
        return "recovery key";
    }

    @Override
    public Mono<SealingKeyset> open(Generation generation) {
        List<RecoveryRecipient> recipients = generation.recipients().stream()
                .filter(RecoveryRecipient.class::isInstance)
                .map(RecoveryRecipient.class::cast)
                .toList();
        if (recipients.isEmpty()) {
            return Mono.empty();
        }
        return key.map(given -> {
            try (given) {
                return open(recipients, given, generation);
            }
        });
    }

    @Override
    public Proof proof() {
        return Proof.NONE;
    }

    @Override
    public String toString() {
        return description();
    }

    private static SealingKeyset open(
            List<RecoveryRecipient> recipients, RecoveryPrivateKey key, Generation generation) {
        String id = key.publicKey().id();
        RecoveryRecipient ours = recipients.stream()
                .filter(recipient -> recipient.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new KeyMismatch("recovery key " + id + " is not among the recipients of generation "
                        + generation.number() + ", which was made for "
                        + recipients.stream()
                                .limit(MOST_NAMED)
                                .map(RecoveryRecipient::id)
                                .collect(Collectors.joining(", "))));
        try {
            return ours.unwrap(key, generation.context());
        } catch (KeyMismatch mismatch) {
            throw new AuthenticationFailed(
                    "generation " + generation.number() + " cannot be decrypted with recovery key " + id
                            + ", for which it was made: it is corrupt, forged, or from another repository",
                    mismatch);
        }
    }
}
