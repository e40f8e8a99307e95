package io.tidemark.pipeline.postgres;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import org.jspecify.annotations.Nullable;

/**
 * The answer to {@code READ_REPLICATION_SLOT}.
 *
 * @param type always {@code physical}; the command tells nothing of other slots
 * @param restart oldest WAL that the slot keeps; null if it keeps none yet
 */
public record ReplicationSlot(
        String name,
        String type,
        @Nullable Lsn restart,
        @Nullable TimelineId restartTimeline) {
    /** The pattern of the names that PostgreSQL allows. */
    public static final String NAME = "[a-z0-9_]{1,63}";
}
