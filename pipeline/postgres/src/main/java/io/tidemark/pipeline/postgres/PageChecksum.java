package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.Lsn;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * PostgreSQL's checksum of a data page: 32 interleaved FNV-1a sums of 32-bit words, combined with the block number. For one
 * thread.
 *
 * <p>Source: PostgreSQL 17, src/include/storage/checksum_impl.h and bufpage.h.
 */
public final class PageChecksum {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int SUMS = 32;
    private static final int FNV_PRIME = 16_777_619;
    private static final int CHECKSUM_WORD = 2; // pd_checksum: the low half of the third word, bytes 8 and 9
    private static final int UPPER_OFFSET = 14; // pd_upper; 0 only on a page that was never written
    private static final int[] OFFSETS = {
        0x5B1F36E9, 0xB8525960, 0x02AB50AA, 0x1DE66D2A, 0x79FF467A, 0x9BB9F8A3, 0x217E7CD2, 0x83E13D2C,
        0xF8D4474F, 0xE39EB970, 0x42C6AE16, 0x993216FA, 0x7B093B5D, 0x98DAFF3C, 0xF718902A, 0x0B1C9CDB,
        0xE58F764B, 0x187636BC, 0x5D7B3BB1, 0xE73DE7DE, 0x92BEC979, 0xCCA6C0B2, 0x304A0979, 0x85AA43D4,
        0x783125BB, 0x6CA8EAA2, 0xE407EAC6, 0x4B5CFC3E, 0x9FBF8C76, 0x15CA20BE, 0xF2CA9FD3, 0x959BD756
    };

    private final int pageBytes;
    /** The start values of the sums, then the words of a page. */
    private final int[] words;

    /** @param pageBytes the cluster's block size */
    public PageChecksum(int pageBytes) {
        this.pageBytes = pageBytes;
        this.words = Arrays.copyOf(OFFSETS, SUMS + pageBytes / Integer.BYTES);
    }

    /**
     * Whether the page's checksum is right. Pages of zeros are right too, because PostgreSQL extends files with them.
     *
     * @param page the array that contains the page; lent
     * @param block the page's number, counted through all files of the relation fork
     */
    public boolean isRight(byte[] page, int offset, long block) {
        if (page[offset + UPPER_OFFSET] == 0 && page[offset + UPPER_OFFSET + 1] == 0) {
            return isZero(page, offset, pageBytes);
        }
        int stored = page[offset + 8] & 0xff | (page[offset + 9] & 0xff) << 8;
        return of(page, offset, block) == stored;
    }

    /** Returns the checksum that the page should have, 1 to 65 535. The value in the page itself is ignored. */
    public int of(byte[] page, int offset, long block) {
        int[] sums = words;
        int count = sums.length - SUMS;
        ByteBuffer.wrap(page, offset, pageBytes)
                .order(ByteOrder.LITTLE_ENDIAN)
                .asIntBuffer()
                .get(sums, SUMS, count);
        sums[SUMS + CHECKSUM_WORD] &= 0xFFFF0000;
        // Each word becomes its sum up to there. Java turns one long loop over an array into vector instructions, but
        // not 64 short ones.
        for (int i = 0; i < sums.length - SUMS; i++) {
            sums[i + SUMS] = mixed(sums[i], sums[i + SUMS]);
        }
        int sum = 0;
        for (int i = count; i < sums.length; i++) {
            sum ^= mixed(mixed(sums[i], 0), 0);
        }
        return Integer.remainderUnsigned(sum ^ (int) block, 65_535) + 1;
    }

    /** Returns the LSN in the page's header: the last logged change of the page. Source: PostgreSQL 17, PageXLogRecPtr. */
    public static Lsn lsn(byte[] page, int offset) {
        long high = Integer.toUnsignedLong((int) WORDS.get(page, offset));
        long low = Integer.toUnsignedLong((int) WORDS.get(page, offset + Integer.BYTES));
        return new Lsn(high << 32 | low);
    }

    /** Whether these bytes are all zeros. */
    public static boolean isZero(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int at = offset;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            if ((long) LONGS.get(bytes, at) != 0) {
                return false;
            }
        }
        for (; at < end; at++) {
            if (bytes[at] != 0) {
                return false;
            }
        }
        return true;
    }

    private static int mixed(int sum, int word) {
        int mixed = sum ^ word;
        return mixed * FNV_PRIME ^ mixed >>> 17;
    }
}
