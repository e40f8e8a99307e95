package io.tidemark.pipeline.keys.provider;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.ProviderKey;
import reactor.core.publisher.Mono;

/**
 * A key server that encrypts and decrypts by AES-GCM with keys that may not leave it. In the keyset this is {@code
 * kmip-encrypt} ({@code docs/FORMAT.md}). The secret itself is sent to the server. Errors, threads and cancellation are the
 * same as for a {@link KeyProvider}.
 */
public interface KeyWrapper {
    /** Returns the name in the configuration, {@code keys.provider.<name>}. */
    String name();

    /**
     * Encrypts a secret at the server.
     *
     * @param secret lent until the end
     * @param associatedData not changed; the same bytes are needed to decrypt
     */
    Mono<Wrapped> wrap(KeyReference key, SecretBytes secret, byte[] associatedData);

    /**
     * Decrypts at the server. The subscriber closes the result. Fails with {@code KeysFailed} and the reason {@code WRONG} if
     * the authentication tag does not fit: it is another key, or the bytes were changed.
     *
     * @param wrapped IV (12 bytes), ciphertext and tag (16 bytes) in this order
     */
    Mono<SecretBytes> unwrap(KeyReference key, byte[] wrapped, byte[] associatedData);

    /** Asks for the state of the key with this identifier, without fetching it. */
    Mono<KeyState> stateOf(String id);

    /** The result of {@link #wrap}. Not secret. */
    final class Wrapped {
        private final ProviderKey key;
        private final byte[] bytes;

        /**
         * @param key the key that has encrypted, with its unique identifier
         * @param bytes IV (12 bytes), ciphertext and tag (16 bytes) in this order
         */
        public Wrapped(ProviderKey key, byte[] bytes) {
            this.key = key;
            this.bytes = bytes.clone();
        }

        public ProviderKey key() {
            return key;
        }

        /** Returns a copy. */
        public byte[] bytes() {
            return bytes.clone();
        }
    }
}
