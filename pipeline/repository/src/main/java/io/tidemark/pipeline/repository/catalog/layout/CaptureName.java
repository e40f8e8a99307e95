package io.tidemark.pipeline.repository.catalog.layout;

import java.time.Instant;

/**
 * The name of a capture, which is a copy of one node's pg_tde directory, such as {@code 20261122T150000Z-0a1b2c}. The captures
 * of one node sort by the time they were taken.
 */
public record CaptureName(String value) implements Comparable<CaptureName> {
    public CaptureName {
        if (!Stamp.isStamp(value)) {
            throw new IllegalArgumentException(
                    "not the name of a capture: '" + value + "', expected a name such as 20261122T150000Z-0a1b2c");
        }
    }

    /** Makes a new name, with the lower 24 bits of {@code random}. */
    public static CaptureName of(Instant time, int random) {
        return new CaptureName(Stamp.of(time, random));
    }

    /** Whether the text is a valid name. */
    public static boolean isValid(String text) {
        return Stamp.isStamp(text);
    }

    /**
     * Returns the time in the name, to the second. Show it to people, but decide nothing by it: it comes from the host's clock.
     */
    public Instant time() {
        return Stamp.time(value);
    }

    @Override
    public int compareTo(CaptureName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
