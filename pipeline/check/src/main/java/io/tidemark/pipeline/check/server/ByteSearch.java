package io.tidemark.pipeline.check.server;

import io.netty.buffer.ByteBuf;

/**
 * Searches a stream of buffers for a sequence of bytes, which may cross the border between two buffers (algorithm of Knuth,
 * Morris and Pratt). Each instance is used once, by one thread.
 */
final class ByteSearch {
    private final byte[] wanted;
    /** For each prefix: the length of the longest shorter prefix with which it ends. */
    private final int[] fallback;

    private int matched;
    private boolean found;

    ByteSearch(byte[] wanted) {
        this.wanted = wanted.clone();
        this.fallback = fallback(wanted);
    }

    /** @param buffer lent; its indices do not change */
    void feed(ByteBuf buffer) {
        if (!found) {
            found = buffer.forEachByte(this::isNotTheLast) >= 0;
        }
    }

    boolean isFound() {
        return found;
    }

    private boolean isNotTheLast(byte b) {
        while (matched > 0 && wanted[matched] != b) {
            matched = fallback[matched];
        }
        if (wanted[matched] == b) {
            matched++;
        }
        return matched < wanted.length;
    }

    private static int[] fallback(byte[] wanted) {
        int[] fallback = new int[wanted.length + 1];
        int length = 0;
        for (int i = 1; i < wanted.length; i++) {
            while (length > 0 && wanted[i] != wanted[length]) {
                length = fallback[length];
            }
            if (wanted[i] == wanted[length]) {
                length++;
            }
            fallback[i + 1] = length;
        }
        return fallback;
    }
}
