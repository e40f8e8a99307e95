package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.SealingKeyset;
import reactor.core.publisher.Mono;

/**
 * One of the keys with which this process may open a sealing keyset.
 *
 * <p>Implementations close their key inside of {@code map}. With {@code usingWhen}, an opened keyset would stay in memory if
 * the subscriber cancels before the key is closed.
 */
public sealed interface Identity permits FileIdentity, ServerIdentity, RecoveryIdentity {

    /** Returns a description for messages, for example {@code key file of provider "box"}. */
    String description();

    /**
     * Opens a generation's keyset and checks its commitment, but not its root. The subscriber closes the keyset. Empty if the
     * generation has no recipient of this kind. Fails with {@code KeyMismatch} if no recipient is for this key, with another
     * {@code CryptoException} if the right recipient does not open, and with {@code KeysFailed} or {@code UsageError} if the
     * key is not available.
     */
    Mono<SealingKeyset> open(Generation generation);

    /** Returns what an opened keyset proves about its author. */
    Proof proof();

    /** Returns this identity for one search of a repository's generations. What one search has tried in vain does not limit the next one. */
    default Identity forOneSearch() {
        return this;
    }

    /** Whether only an owner of the key can have made the keyset. */
    enum Proof {
        /** The keyset is encrypted with a shared key, so its author has this key. */
        SHARED_KEY,
        /** The keyset is encrypted with a public key, which anybody can do. So its root has to be checked. */
        NONE
    }
}
