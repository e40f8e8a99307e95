package io.tidemark.crypto.keyset;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A MAC without a nonce that is as fast as GCM: AES of the page's GHASH, under two keys. AES-GCM-SIV (RFC 8452) makes its tags in the
 * same way. GHASH is linear, so its value must never be shown; the AES block hides it. One thread at a time may use this class.
 *
 * <p>Source: docs/FORMAT.md.
 */
final class PageGmac {
    static final int KEY_BYTES = 64;

    private static final int BLOCK_BYTES = 16;
    private static final int NONCE_BYTES = 12;

    private final SecretKeySpec hashKey;
    private final Cipher gmac;
    private final Cipher hiding;
    private final byte[] block = new byte[BLOCK_BYTES];

    /**
     * Java offers GHASH only as a part of GMAC, which adds a mask that depends on the nonce, and it refuses the same nonce twice in a row.
     * So two nonces take turns, and their masks are taken off again.
     */
    private final GCMParameterSpec[] nonces = new GCMParameterSpec[2];

    private final byte[][] masks = new byte[2][];
    private int turn;

    /** @param keys lent; the key of GHASH, then that of the AES block */
    @SuppressWarnings("InsecureCryptoUsage") // one block of AES is the construction, not a mode for data
    PageGmac(byte[] keys) {
        hashKey = new SecretKeySpec(keys, 0, KEY_BYTES / 2, "AES");
        try {
            gmac = Cipher.getInstance("AES/GCM/NoPadding");
            hiding = Cipher.getInstance("AES/ECB/NoPadding");
            hiding.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(keys, KEY_BYTES / 2, KEY_BYTES / 2, "AES"));
            for (int i = 0; i < nonces.length; i++) {
                byte[] nonce = new byte[NONCE_BYTES];
                nonce[0] = (byte) i;
                nonces[i] = new GCMParameterSpec(BLOCK_BYTES * Byte.SIZE, nonce);
                gmac.init(Cipher.ENCRYPT_MODE, hashKey, nonces[i]);
                // The GHASH of nothing is zero, so this tag is the mask.
                masks[i] = gmac.doFinal();
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no AES-GCM", e);
        }
    }

    /** Returns the first eight bytes of the MAC. The page is lent, and its position moves to its limit. */
    long entry(ByteBuffer page) {
        byte[] mask = masks[turn];
        GCMParameterSpec nonce = nonces[turn];
        turn ^= 1;
        try {
            gmac.init(Cipher.ENCRYPT_MODE, hashKey, nonce);
            gmac.updateAAD(page);
            gmac.doFinal(block, 0);
            for (int i = 0; i < BLOCK_BYTES; i++) {
                block[i] ^= mask[i];
            }
            hiding.doFinal(block, 0, BLOCK_BYTES, block, 0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM refused a page", e);
        }
        return ByteBuffer.wrap(block).getLong();
    }
}
