package io.tidemark.pipeline.backup.source;

import java.util.zip.CRC32C;

/**
 * Makes the CRC-32C of a file from those of its chunks, so that several threads can compute these. Not thread-safe.
 *
 * <p>A CRC is the remainder of a division of polynomials. Appending n bytes multiplies the earlier remainder by x to the power of 8n.
 * In the numbers here, the highest bit stands for x to the power of 0.
 */
final class JoinedChecksum {
    private static final int POLYNOMIAL = 0x82F63B78;
    private static final int ONE = 1 << 31;
    private static final int ONE_BYTE = ONE >>> Byte.SIZE;

    private int value;

    /** Returns the CRC-32C of the first bytes of an array. */
    static int of(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    void append(int checksum, int length) {
        value = (value == 0 ? 0 : product(value, shift(length))) ^ checksum;
    }

    /** Returns the CRC-32C of all chunks, and begins again. */
    int take() {
        int all = value;
        value = 0;
        return all;
    }

    private static int shift(int bytes) {
        int power = ONE;
        int square = ONE_BYTE;
        for (int left = bytes; left != 0; left >>>= 1) {
            if ((left & 1) != 0) {
                power = product(power, square);
            }
            square = product(square, square);
        }
        return power;
    }

    private static int product(int one, int other) {
        int sum = 0;
        int term = other;
        for (int bits = one; bits != 0; bits <<= 1) {
            sum ^= bits < 0 ? term : 0;
            term = term >>> 1 ^ ((term & 1) == 0 ? 0 : POLYNOMIAL);
        }
        return sum;
    }
}
