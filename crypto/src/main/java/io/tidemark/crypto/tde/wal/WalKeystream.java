package io.tidemark.crypto.tde.wal;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.tde.keys.InternalKey;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * The keystream of one range, in pg_tde's own counter mode. For block {@code n} of a segment, AES encrypts {@code P[0..11] ‖ n
 * (u32, little-endian)}. {@code P} is the base IV with bit 32 cleared, plus {@code timeline << 112}, plus {@code segment number
 * << 32}, as a big-endian number modulo 2^128. Java's CTR mode cannot be used, because it counts in big-endian and with a
 * carry. So this class makes the counter blocks itself, and encrypts many at once in ECB mode.
 *
 * <p>Source: pg_tde 2.2.0, {@code CalcXLogPageIVPrefix} (src/access/pg_tde_xlog_smgr.c) and {@code pg_tde_stream_crypt}
 * (src/encryption/enc_tde.c).
 */
final class WalKeystream {
    private static final long BIT_32 = 1L << 32;
    private static final int PREFIX_BYTES = 12;

    private final long baseHigh;
    private final long baseLow;
    private final Cipher aes;
    private final KeystreamBlocks blocks;
    private final byte[] prefix = new byte[PREFIX_BYTES];

    WalKeystream(InternalKey key, KeystreamBlocks blocks) {
        this.baseHigh = key.baseIvHigh();
        this.baseLow = key.baseIvLow() & ~BIT_32;
        this.aes = scheduled(key);
        this.blocks = blocks;
    }

    /** Returns AES in ECB mode. This is safe here, because each counter block occurs only once. */
    @SuppressWarnings("InsecureCryptoUsage")
    private static Cipher scheduled(InternalKey key) {
        byte[] raw = key.key().copy(KeyAccess.insecure());
        try {
            Cipher aes = Cipher.getInstance("AES/ECB/NoPadding");
            aes.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(raw, "AES"));
            return aes;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no AES", e);
        } finally {
            Arrays.fill(raw, (byte) 0);
        }
    }

    /** Selects the segment. As in pg_tde, only the lower 16 bits of the timeline have an effect. */
    void seek(int timeline, long segmentNumber) {
        long low = baseLow + (segmentNumber << 32);
        long carry = Long.compareUnsigned(low, baseLow) < 0 ? 1 : 0;
        long high = baseHigh + ((long) timeline << 48) + (segmentNumber >>> 32) + carry;
        for (int i = 0; i < Long.BYTES; i++) {
            prefix[i] = (byte) (high >>> 56 - 8 * i);
        }
        for (int i = 0; i < Integer.BYTES; i++) {
            prefix[Long.BYTES + i] = (byte) (low >>> 56 - 8 * i);
        }
        blocks.beginWith(prefix);
    }

    /** @param inSegment offset of the first byte in the selected segment; it may be in the middle of a block */
    void xor(int inSegment, byte[] wal, int at, int length) {
        int done = 0;
        while (done < length) {
            int block = (inSegment + done) / KeystreamBlocks.BLOCK_BYTES;
            int skip = (inSegment + done) % KeystreamBlocks.BLOCK_BYTES;
            int part = Math.min(length - done, KeystreamBlocks.BLOCKS * KeystreamBlocks.BLOCK_BYTES - skip);
            fill(block, (skip + part + KeystreamBlocks.BLOCK_BYTES - 1) / KeystreamBlocks.BLOCK_BYTES);
            blocks.xor(skip, wal, at + done, part);
            done += part;
        }
    }

    private void fill(int firstBlock, int count) {
        blocks.number(firstBlock, count);
        try {
            aes.update(blocks.counters, 0, count * KeystreamBlocks.BLOCK_BYTES, blocks.keystream, 0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("whole blocks were refused", e);
        }
    }
}
