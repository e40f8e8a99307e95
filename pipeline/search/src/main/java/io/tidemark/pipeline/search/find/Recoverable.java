package io.tidemark.pipeline.search.find;

import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The period to which a cluster can be recovered from one repository.
 *
 * @param from the earliest moment from which WAL is complete up to {@code until}; null if there is no usable backup
 * @param until the latest moment; null if there is no usable backup
 * @param lastCommit the last commit in the archive, even if no restore can reach it; null if there is none
 * @param restorePoints the newest restore points, ordered by time. Segments that have not been inspected are not searched, and
 *     of those that are not indexed only the newest.
 * @param timelines if a restore would ask which timeline is meant, {@code from} and {@code until} are null, and each of these
 *     has its own period
 * @param problem why part of this could not be found out; empty if there was no problem
 * @param span the same period, with the times of the last backup and the last segment; null if it is not known
 */
public record Recoverable(
        @Nullable Instant from,
        @Nullable Instant until,
        @Nullable Instant lastCommit,
        List<LogEvent> restorePoints,
        TimelinesInUse timelines,
        String problem,
        @Nullable RecoveryWindow span) {
    private static final int MOST_POINTS = 10;

    public Recoverable {
        restorePoints = List.copyOf(restorePoints);
    }

    /**
     * An error is reported in {@code problem}, so that the caller can still show everything else about the
     * repository.
     */
    public static Recoverable of(Inventory system) {
        try {
            WalView reader = new WalView(system);
            TimelinesInUse inUse = reader.inUse();
            RecoveryWindow window = inUse.isUndecided() ? null : reader.window();
            Optional<LogSearch> search =
                    Optional.ofNullable(system.segmentSize()).map(size -> LogSearch.ofListed(reader, size));
            return new Recoverable(
                    window == null ? null : window.from(),
                    window == null ? null : window.until(),
                    search.flatMap(LogSearch::lastCommit).orElse(null),
                    search.map(all -> all.ofInspected()
                                    .asking(reader::mayAsk)
                                    .restorePoints(null, TimeWindow.ALL, MOST_POINTS))
                            .orElse(List.of()),
                    inUse,
                    "",
                    window);
        } catch (RuntimeException failure) {
            return new Recoverable(
                    null, null, null, List.of(), TimelinesInUse.NO_CHOICE, String.valueOf(failure.getMessage()), null);
        }
    }
}
