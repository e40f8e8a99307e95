package io.tidemark.pipeline.repository.catalog.layout;

import java.time.Instant;

/**
 * The label of a base backup, such as {@code 20261122T150000Z-0a1b2c}. Never sort backups by it: their order is that of
 * timeline and start LSN.
 */
public record BackupLabel(String value) implements Comparable<BackupLabel> {
    public BackupLabel {
        if (!Stamp.isStamp(value)) {
            throw new IllegalArgumentException(
                    "not a backup label: '" + value + "', expected a name such as 20261122T150000Z-0a1b2c");
        }
    }

    /** Makes a new label, with the lower 24 bits of {@code random}. */
    public static BackupLabel of(Instant time, int random) {
        return new BackupLabel(Stamp.of(time, random));
    }

    /** Whether the text is a valid label. */
    public static boolean isValid(String text) {
        return Stamp.isStamp(text);
    }

    /**
     * Returns the time in the label, to the second. Show it to people, but decide nothing by it: it comes from the host's
     * clock.
     */
    public Instant time() {
        return Stamp.time(value);
    }

    @Override
    public int compareTo(BackupLabel other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
