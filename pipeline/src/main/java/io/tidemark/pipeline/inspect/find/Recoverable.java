package io.tidemark.pipeline.inspect.find;

import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.RestoreSource.Span;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The period to which a cluster can be recovered from one repository.
 *
 * @param from the earliest moment from which WAL is complete up to {@code until}; null if there is no usable backup
 * @param until the latest moment; null if there is no usable backup
 * @param lastCommit the last commit in the archive, even if no restore can reach it; null if there is none
 * @param restorePoints the newest restore points, ordered by time. Segments that have not been inspected are not searched.
 * @param timelines if a restore would ask which timeline is meant, {@code from} and {@code until} are null, and each of these
 *     has its own period
 * @param problem why part of this could not be found out; empty if there was no problem
 */
public record Recoverable(
        @Nullable Instant from,
        @Nullable Instant until,
        @Nullable Instant lastCommit,
        List<LogEvent> restorePoints,
        TimelinesInUse timelines,
        String problem) {
    private static final int MOST_POINTS = 10;

    public Recoverable {
        restorePoints = List.copyOf(restorePoints);
    }

    /**
     * Emits one result. An error is reported in {@code problem}, so that the caller can still show everything else about the
     * repository.
     */
    public static Mono<Recoverable> of(Repository repository, Inventory listed) {
        SystemIdentifier system = listed.system();
        return Mono.zip(
                        sequential(() -> RestoreSource.of(repository).span(system)),
                        LogSearch.of(repository, system)
                                .flatMap(search -> Mono.zip(
                                        search.lastCommit().map(Optional::of).defaultIfEmpty(Optional.empty()),
                                        search.ofInspected().restorePoints(null, TimeWindow.ALL, MOST_POINTS),
                                        (last, points) -> new Recoverable(
                                                null, null, last.orElse(null), points, TimelinesInUse.NO_CHOICE, "")))
                                .defaultIfEmpty(
                                        new Recoverable(null, null, null, List.of(), TimelinesInUse.NO_CHOICE, "")),
                        (span, log) -> span.map(log::with).orElse(log))
                .zipWith(sequential(() -> TimelinesInUse.of(repository, listed)), Recoverable::with)
                .onErrorResume(failure -> Mono.just(new Recoverable(
                        null, null, null, List.of(), TimelinesInUse.NO_CHOICE, String.valueOf(failure.getMessage()))));
    }

    /**
     * Adds the period of a restore. Without gaps it ends at the last commit, because segments are archived some time after the
     * last commit in them.
     */
    private Recoverable with(Span span) {
        Instant from = span.from();
        Instant until = span.until();
        Instant last = lastCommit;
        boolean isKnown = from != null && last != null && span.gaps() == 0 && !last.isBefore(from);
        return new Recoverable(from, isKnown ? last : until, lastCommit, restorePoints, timelines, problem);
    }

    private Recoverable with(TimelinesInUse inUse) {
        return inUse.isUndecided()
                ? new Recoverable(null, null, lastCommit, restorePoints, inUse, problem)
                : new Recoverable(from, until, lastCommit, restorePoints, inUse, problem);
    }
}
