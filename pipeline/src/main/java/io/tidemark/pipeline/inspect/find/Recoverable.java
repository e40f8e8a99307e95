package io.tidemark.pipeline.inspect.find;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.RestoreSource.Span;
import io.tidemark.pipeline.restore.history.SpanSearch;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.function.Tuples;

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
 * @param span the same period as {@code check} finds it, with the times of the last backup and the last segment; null if it is not known
 */
public record Recoverable(
        @Nullable Instant from,
        @Nullable Instant until,
        @Nullable Instant lastCommit,
        List<LogEvent> restorePoints,
        TimelinesInUse timelines,
        String problem,
        @Nullable Span span) {
    private static final int MOST_POINTS = 10;

    public Recoverable {
        restorePoints = List.copyOf(restorePoints);
    }

    /**
     * An error is reported in {@code problem}, so that the caller can still show everything else about the
     * repository.
     */
    public static Recoverable of(Repository repository, Inventory system) {
        try {
            var read = await(Mono.zip(
                    sequential(() -> SpanSearch.spanOf(RestoreSource.of(repository), system.system())),
                    sequential(() -> SpanSearch.timelinesInUse(repository, system)),
                    sequential(() -> LogSearch.of(repository, system.system()).orElse(null))
                            .flatMap(search -> Mono.zip(
                                    sequential(search::lastCommit),
                                    sequential(() ->
                                            search.ofInspected().restorePoints(null, TimeWindow.ALL, MOST_POINTS))))
                            .defaultIfEmpty(Tuples.of(Optional.empty(), List.of()))));
            Optional<Span> span = read.getT1().filter(any -> !read.getT2().isUndecided());
            Instant from = span.map(Span::from).orElse(null);
            Instant last = read.getT3().getT1().orElse(null);
            // Without gaps the period ends at the last commit, because segments are archived some time after the last
            // commit in them.
            boolean isKnown = from != null && last != null && span.orElseThrow().gaps() == 0 && !last.isBefore(from);
            return new Recoverable(
                    from,
                    isKnown ? last : span.map(Span::until).orElse(null),
                    last,
                    read.getT3().getT2(),
                    read.getT2(),
                    "",
                    span.orElse(null));
        } catch (RuntimeException failure) {
            return new Recoverable(
                    null, null, null, List.of(), TimelinesInUse.NO_CHOICE, String.valueOf(failure.getMessage()), null);
        }
    }
}
