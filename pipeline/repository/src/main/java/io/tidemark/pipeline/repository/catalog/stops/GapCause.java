package io.tidemark.pipeline.repository.catalog.stops;

/** Why no recovery gets through a part of the WAL. */
public enum GapCause {
    /** An expiry has removed it on purpose. */
    EXPIRED,
    MISSING,
    /** The segment is corrupt, or a record in it is damaged. */
    DAMAGED,
    /** The server ran with {@code wal_level = minimal}. */
    MINIMAL,
    /** The segment is sound, but does not continue the one before it. */
    BREAK,
    /** The store has the segment, but does not deliver it. */
    UNREADABLE;

    /** Returns the words that follow a segment's name in a message. */
    public String words() {
        return switch (this) {
            case EXPIRED -> "has expired";
            case MISSING -> "is missing";
            case DAMAGED -> "has a damaged record";
            case MINIMAL -> "was written with wal_level = minimal";
            case BREAK -> "does not continue the segment before it, as after a reset of the WAL";
            case UNREADABLE -> "cannot be read";
        };
    }
}
