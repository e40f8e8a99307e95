package io.tidemark.crypto.seal;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import java.util.Arrays;

/**
 * One key of a sealing keyset: 32 bytes, and its id in the keyset. It shares the secret bytes with the keyset, so it fails once
 * the keyset is closed. Any number of threads may use it at once.
 */
public final class SealingKey {
    public static final int KEY_BYTES = 32;

    private final long id;
    private final SecretBytes material;

    private SealingKey(long id, SecretBytes material) {
        this.id = id;
        this.material = material;
    }

    /**
     * @param id Tink's key id, 32 bits unsigned
     * @param material 32 bytes, lent: the caller closes them
     */
    public static SealingKey of(long id, SecretBytes material) {
        if (material.length() != KEY_BYTES) {
            throw new IllegalArgumentException(
                    "an encryption key has " + KEY_BYTES + " bytes, not " + material.length());
        }
        return new SealingKey(id, material);
    }

    /** Returns Tink's key id, which is not secret. */
    public long id() {
        return id;
    }

    /** Returns Tink's cipher for this key, with a copy of the key's bytes. Making one is cheap. */
    SegmentCipher cipher() {
        byte[] raw = material.copy(KeyAccess.insecure());
        try {
            return SegmentCipher.of(raw);
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    @Override
    public String toString() {
        return "SealingKey[" + id + "]";
    }
}
