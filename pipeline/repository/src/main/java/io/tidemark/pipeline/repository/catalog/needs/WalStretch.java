package io.tidemark.pipeline.repository.catalog.needs;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import org.jspecify.annotations.Nullable;

/**
 * A part of the WAL that is kept: one timeline, from one position to another.
 *
 * @param to the last position that is needed; null for all later WAL of the timeline
 * @param backup the backup that needs it for its recovery; null if there is none yet
 */
public record WalStretch(
        SystemIdentifier system,
        TimelineId timeline,
        Lsn from,
        @Nullable Lsn to,
        @Nullable BackupLabel backup) {

    /** Returns whether a file with the WAL from {@code start} to {@code end} (not included) contains any of it. */
    public boolean touches(Lsn start, Lsn end) {
        return end.isAfter(from) && (to == null || !start.isAfter(to));
    }

    /** Returns the stretch without what its timeline wrote after the way to another timeline had left it. */
    public WalStretch onTheWayTo(KnownTimeline line) {
        TimelineHistory history = line.history();
        return to != null || history == null
                ? this
                : new WalStretch(system, timeline, from, history.endOf(timeline).orElse(null), backup);
    }
}
