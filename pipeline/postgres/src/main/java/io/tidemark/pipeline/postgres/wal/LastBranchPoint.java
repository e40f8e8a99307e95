package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The last position at which a timeline was left. A {@code .partial} file of that timeline counts only up to there.
 *
 * @param successors the later timelines whose histories leave the timeline at this position
 */
public record LastBranchPoint(Lsn position, List<TimelineId> successors) {
    public LastBranchPoint {
        successors = List.copyOf(successors);
    }

    /** Returns empty if none of the histories leaves the timeline. */
    public static Optional<LastBranchPoint> of(TimelineId timeline, List<TimelineHistory> histories) {
        return histories.stream()
                .flatMap(history -> history.endOf(timeline).stream())
                .max(Comparator.naturalOrder())
                .map(last -> new LastBranchPoint(
                        last,
                        histories.stream()
                                .filter(history -> history.endOf(timeline).equals(Optional.of(last)))
                                .map(TimelineHistory::timeline)
                                .toList()));
    }

    /**
     * Returns whether a wanted successor has its own copy of the segment in which the timeline was left. That copy has all WAL up to this position.
     *
     * @param exists whether a segment of a successor is there
     */
    public boolean isContinued(WalSegmentName last, Predicate<TimelineId> isWanted, Predicate<WalSegmentName> exists) {
        return successors.stream().filter(isWanted).map(last::withTimeline).anyMatch(exists);
    }
}
