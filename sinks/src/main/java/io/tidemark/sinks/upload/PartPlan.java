package io.tidemark.sinks.upload;

/**
 * Decides how long the parts of a multipart upload are. The length of the object is usually not known in advance. So the parts
 * begin small, and double in size after every thousand, up to {@link #GREATEST_PART}. Like this, long objects stay within the
 * limit of 10 000 parts.
 *
 * <p>Source: Amazon S3 User Guide, "Amazon S3 multipart upload limits": 10 000 parts of 5 MiB to 5 GiB, 5 TiB an object.
 *
 * @param firstBytes length of each of the first thousand parts
 */
public record PartPlan(int firstBytes) {
    static final int MOST_PARTS = 10_000;
    static final long LARGEST_OBJECT = 5L << 40;
    /** S3 takes no smaller parts, except for the last one. */
    public static final int LEAST_PART = 5 << 20;
    /** Two parts of this length fit into {@link PartMemory#BYTES}. */
    public static final int GREATEST_PART = 32 << 20;

    private static final int STEP = 1000;

    public PartPlan {
        if (firstBytes < LEAST_PART || firstBytes > GREATEST_PART) {
            throw new IllegalArgumentException(
                    "parts of " + firstBytes + " bytes; the allowed range is " + LEAST_PART + " to " + GREATEST_PART);
        }
    }

    /** @param number of the part, from 1 to {@link #MOST_PARTS} */
    int bytesOf(int number) {
        int doublings = Math.min((number - 1) / STEP, 8);
        return (int) Math.min((long) firstBytes << doublings, GREATEST_PART);
    }

    /** Returns the length of the longest object that fits into these parts. */
    public long largestObject() {
        long bytes = 0;
        for (int number = 1; number <= MOST_PARTS; number++) {
            bytes += bytesOf(number);
        }
        return Math.min(bytes, LARGEST_OBJECT);
    }
}
