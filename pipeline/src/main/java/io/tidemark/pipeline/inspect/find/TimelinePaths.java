package io.tidemark.pipeline.inspect.find;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.StoredHistory;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.sinks.ObjectMissing;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads a cluster's history files and returns the paths through its timelines. */
public final class TimelinePaths {
    private TimelinePaths() {}

    /**
     * Returns all paths, the one to the newest timeline first.
     *
     * @param spans one for each timeline that has WAL
     */
    public static Mono<List<ArchivedPath>> of(SealedObjects objects, ArchivedLog log, List<LogSpan> spans) {
        return Flux.fromIterable(spans)
                .map(LogSpan::timeline)
                .filter(timeline -> !timeline.equals(TimelineId.FIRST))
                .transform(inTurn(timeline -> history(objects, log.system(), timeline), 1))
                .collectMap(TimelineHistory::timeline)
                .zipWith(
                        spans.size() < 2 ? Mono.just(TimelineMarks.NONE) : TimelineMarks.of(objects, log.system()),
                        (histories, marks) -> ArchivedPath.all(spans, histories, marks.abandoned(), log.segmentSize()));
    }

    /** Returns the path to one timeline; empty if that has no WAL. */
    public static Mono<ArchivedPath> to(
            TimelineId timeline, SealedObjects objects, ArchivedLog log, List<LogSpan> spans) {
        return of(
                        objects,
                        log,
                        spans.stream()
                                .filter(span -> span.timeline().compareTo(timeline) <= 0)
                                .toList())
                .flatMapIterable(paths -> paths)
                .filter(path -> path.timeline().equals(timeline))
                .next();
    }

    /**
     * Reads a history file. If it is missing or damaged, the timeline counts as having no parent, and all of its WAL is
     * searched.
     */
    private static Mono<TimelineHistory> history(SealedObjects objects, SystemIdentifier system, TimelineId timeline) {
        return StoredHistory.read(objects, system, timeline)
                .map(StoredHistory::history)
                .onErrorResume(TimelinePaths::isMissingOrDamaged, why -> Mono.empty());
    }

    private static boolean isMissingOrDamaged(Throwable error) {
        return error instanceof ObjectMissing
                || error instanceof TidemarkException ours && ours.kind() == FailureKind.INTEGRITY;
    }
}
