package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealingKey;
import reactor.core.publisher.Mono;

/**
 * The sealing keys of one opened repository. More keys may appear while it is in use, when another node rotates them. Safe for
 * use by several threads. Closing it wipes all keys that it ever gave out.
 */
public interface Keyring extends AutoCloseable {
    /** Returns the newest keyset read so far, which the keyring owns. */
    SealingKeyset keyset();

    /** Returns the generation number of that keyset. */
    int generation();

    /** Returns the values derived from the root key, which never change. The keyring owns them. */
    KeysetDerivations derivations();

    /**
     * Returns the key for new objects.
     *
     * @throws io.tidemark.pipeline.base.failure.IntegrityFailed if the repository now offers an older generation than this node has
     *     used, so that a newer one was deleted or rolled back
     */
    SealingKey sealing();

    /**
     * Lists {@code keys/} again and returns the newest keyset. A reader calls this if no known key opens an object, before it
     * reports that object as foreign.
     */
    Mono<SealingKeyset> refresh();

    /** Whether this keyring has the keys of the newest generation. If not, an object that no key opens may be sound. */
    default boolean isComplete() {
        return true;
    }

    @Override
    void close();
}
