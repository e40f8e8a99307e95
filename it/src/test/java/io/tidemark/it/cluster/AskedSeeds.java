package io.tidemark.it.cluster;

import java.util.Arrays;
import java.util.stream.LongStream;

/** The seeds of a drawn test. */
public final class AskedSeeds {
    /** Tests choose a kind of layout by a seed's remainders by 2, 3, 5 and 6. A draw keeps these, so that each kind still runs. */
    private static final long KINDS = 30;

    private AskedSeeds() {}

    /**
     * Returns those of {@code -Dtidemark.seeds}, such as {@code 1-50,77}. Otherwise returns the usual ones, which have the same form, or as many
     * others if {@code -Dtidemark.draw} gives a number.
     */
    public static LongStream or(String usual) {
        String asked = System.getProperty("tidemark.seeds");
        long shift = KINDS * Long.getLong("tidemark.draw", 0);
        return asked == null ? parse(usual).map(seed -> seed + shift) : parse(asked);
    }

    private static LongStream parse(String seeds) {
        return Arrays.stream(seeds.split(",", -1))
                .map(range -> range.split("-", -1))
                .flatMapToLong(
                        ends -> LongStream.rangeClosed(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
    }
}
