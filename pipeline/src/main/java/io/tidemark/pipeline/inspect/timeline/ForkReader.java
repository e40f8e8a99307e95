package io.tidemark.pipeline.inspect.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.catalog.log.LogSpan;
import io.tidemark.pipeline.catalog.log.SegmentLog;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.inspect.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.wal.TimelineHistory.Ancestor;
import io.tidemark.pipeline.wal.log.LogFacts;
import io.tidemark.pipeline.wal.log.LogInspector;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * Finds out when a server was promoted, and the last moment of the parent timeline that belongs to the new one. Both can be
 * read from the new timeline's first segment, because it begins with a copy of the WAL that the two timelines share.
 */
record ForkReader(ArchivedLog log, ReplayableWal replayable, TimelineId timeline, Ancestor left) {

    Mono<Fork> fork() {
        return Mono.justOrEmpty(replayable.begin(timeline))
                .flatMap(log::of)
                .flatMap(segment -> shared(segment).map(shared -> fork(segment, shared)))
                .onErrorComplete(why -> why instanceof ObjectMissing || why instanceof KeysFailed);
    }

    private Fork fork(SegmentLog segment, Optional<Instant> shared) {
        Instant promoted = segment.facts().newTimelines().stream()
                .filter(begun -> begun.timeline().equals(timeline))
                .map(LogFacts.NewTimeline::time)
                .findFirst()
                .orElse(segment.archived());
        return new Fork(
                left.timeline(),
                left.end(),
                shared.filter(moment -> moment.isBefore(promoted)).orElse(promoted),
                promoted);
    }

    /** Returns the last known moment of the parent timeline before the fork. */
    private Mono<Optional<Instant>> shared(SegmentLog segment) {
        LogFacts.Ends ends = segment.facts().ends();
        // If the segment has commits of both timelines, only its records tell which commits are before the fork.
        Mono<LogFacts> before = ends == null || ends.last().isBefore(left.end())
                ? Mono.just(segment.facts())
                : recordsBefore(segment.segment());
        return before.map(this::last)
                .filter(Optional::isPresent)
                .switchIfEmpty(Mono.defer(this::lastOfParent))
                .defaultIfEmpty(Optional.empty());
    }

    private Mono<LogFacts> recordsBefore(WalSegmentName segment) {
        return Mono.defer(() -> {
            LogInspector inspector = new LogInspector();
            return log.records(segment, record -> {
                        if (record.start().lsn().isBefore(left.end())) {
                            inspector.accept(record);
                        }
                    })
                    .then(Mono.fromSupplier(() -> inspector.facts(List.of())));
        });
    }

    private Optional<Instant> last(LogFacts facts) {
        List<Instant> moments = new ArrayList<>();
        LogFacts.Ends ends = facts.ends();
        if (ends != null && ends.last().isBefore(left.end())) {
            moments.add(ends.to());
        }
        facts.restorePoints().stream()
                .filter(point -> isShared(point.lsn()))
                .forEach(point -> moments.add(point.time()));
        return moments.stream().max(Comparator.naturalOrder());
    }

    private boolean isShared(Lsn lsn) {
        return lsn.isBefore(left.end());
    }

    private Mono<Optional<Instant>> lastOfParent() {
        Lsn end = WalSegmentName.of(left.timeline(), left.end(), replayable.size())
                .start(replayable.size());
        return Mono.justOrEmpty(replayable.runs().getOrDefault(left.timeline(), List.of()).stream()
                        .filter(run -> run.first().start(replayable.size()).isBefore(end))
                        .reduce((earlier, later) -> later))
                .flatMap(run -> log.search(
                                List.of(
                                        run.last().start(replayable.size()).isBefore(end)
                                                ? run
                                                : new LogSpan(
                                                        run.first(),
                                                        WalSegmentName.of(left.timeline(), end, replayable.size())
                                                                .previous(replayable.size()))),
                                LogSpan.Order.NEWEST_FIRST,
                                facts -> facts.ends() != null)
                        .mapNotNull(segment -> segment.facts().ends())
                        .next())
                .map(ends -> Optional.of(ends.to()));
    }
}
