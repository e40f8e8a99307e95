package io.tidemark.pipeline.base.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** One item of {@code keys.recipients}: a key that can open the keyset of a repository. */
public sealed interface RecipientSettings {

    /**
     * {@code - { provider: NAME, key: KEY, how: get }}. The provider exists in {@link KeySettings#providers}.
     *
     * @param key the name of the key at the provider; null only for a provider that reads a file
     * @param how {@code ENCRYPT} only for a provider that can encrypt
     */
    record OfProvider(String provider, @Nullable String key, How how) implements RecipientSettings {
        /** Where the key is used. */
        public enum How {
            /** Tidemark fetches the key and encrypts with it. */
            GET,
            /** The key server encrypts, and the key never leaves it. */
            ENCRYPT
        }
    }

    /**
     * {@code - { recovery: FILE }}: the public half of a recovery key.
     *
     * @param publicKey absolute path of an X25519 key in PEM, which is not secret
     */
    record Recovery(Path publicKey) implements RecipientSettings {}
}
