package io.tidemark.it.cluster;

import java.util.Arrays;
import java.util.stream.LongStream;

/** The seeds of a drawn test. */
public final class AskedSeeds {
    private AskedSeeds() {}

    /** Returns those of {@code -Dtidemark.seeds}, such as {@code 1-50,77}, or else the usual ones in the same form. */
    public static LongStream or(String usual) {
        return Arrays.stream(System.getProperty("tidemark.seeds", usual).split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
    }
}
