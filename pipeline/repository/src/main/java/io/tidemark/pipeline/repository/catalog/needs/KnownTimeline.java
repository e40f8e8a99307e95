package io.tidemark.pipeline.repository.catalog.needs;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A timeline of which the repository has WAL or a history file. A moment on it can be recovered from backups on the same
 * timeline or on its ancestors.
 *
 * @param history null if the history file is missing; timeline 1 needs none
 * @param lastWritten when its last segment was archived; null if this is not known
 */
public record KnownTimeline(
        SystemIdentifier system,
        TimelineId timeline,
        @Nullable TimelineHistory history,
        @Nullable Instant lastWritten) {
    public KnownTimeline {
        if (history != null && !history.timeline().equals(timeline)) {
            throw new IllegalArgumentException("history of timeline " + history.timeline() + " for " + timeline);
        }
        if (history == null && timeline.equals(TimelineId.FIRST)) {
            history = TimelineHistory.none(timeline);
        }
    }

    /** Whether a recovery from the backup can reach this timeline. */
    public boolean isReachedFrom(DatedBackup backup) {
        return backup.system().equals(system) && WindowNeeds.leadsTo(backup, this);
    }
}
