package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.base.config.Configuration;

/**
 * How many bytes are read from a repository at once.
 *
 * @param rangeBytes the most that one request asks of a pack
 * @param parallel how many requests are sent at once
 */
public record RangeReading(long rangeBytes, int parallel) {
    private static final long EXPANDED_BYTES = (long) ChunkReader.EXPANDED_AT_ONCE << 20;

    public RangeReading {
        if (rangeBytes < 1 || parallel < 1) {
            throw new IllegalArgumentException("ranges of " + rangeBytes + " bytes, " + parallel + " at once");
        }
    }

    /**
     * Returns the values asked for, or smaller ones that need at most half of the memory budget. The object stores use the
     * other half.
     */
    public static RangeReading within(long memoryBytes, long rangeBytes, int parallel) {
        long range = Math.max(1, Math.min(rangeBytes, memoryBytes / 4));
        long fitting = Math.max(1, memoryBytes / 2 / (range + EXPANDED_BYTES));
        return new RangeReading(range, (int) Math.min(parallel, fitting));
    }

    /** Returns the memory that a restore may use. */
    public static long memoryBytes(Configuration configuration) {
        return Math.min(
                configuration.limits().memoryBytes(), Runtime.getRuntime().maxMemory());
    }

    public static RangeReading of(Configuration configuration) {
        return within(
                memoryBytes(configuration),
                configuration.restore().rangeBytes(),
                configuration.restore().parallel());
    }
}
