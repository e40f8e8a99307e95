package io.tidemark.pipeline.restore.run;

import java.util.SplittableRandom;

/** Makes content that cannot be compressed. The same seed gives the same content. */
public final class RandomContent {
    private RandomContent() {}

    public static byte[] random(int length, long seed) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }
}
