package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.pipeline.keys.provider.KeyCreator.Outcome;

/** A place that takes principal keys of pg_tde. It fails as a {@link KeyProvider} does, and waits as {@code control.Await} says. */
public interface PrincipalKeyStore {
    /**
     * Stores a key durably and in the form in which pg_tde stores its own, unless a key has this name. That one is never changed.
     *
     * @param key 16 or 32 bytes, lent
     */
    Outcome store(String name, SecretBytes key);
}
