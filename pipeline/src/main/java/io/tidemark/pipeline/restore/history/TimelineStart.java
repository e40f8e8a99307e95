package io.tidemark.pipeline.restore.history;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.log.ArchivedLog;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.SourceLost;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.pipeline.wal.log.LogFacts;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Finds out when a timeline began, from the first record in its WAL. The history file only tells when it was archived. That is
 * a few seconds later in most cases, but hours later if archiving had failed.
 */
public final class TimelineStart {
    private final RestoreSource source;
    private final SystemIdentifier system;
    private final WalSegmentSize size;

    public TimelineStart(RestoreSource source, SystemIdentifier system, WalSegmentSize size) {
        this.source = source;
        this.system = system;
        this.size = size;
    }

    /**
     * Returns the same timeline with the time of its promotion. Returns it unchanged if its WAL is not archived or cannot be
     * read.
     */
    public Mono<Timelines.Known> exactly(Timelines.Known known) {
        List<TimelineHistory.Ancestor> ancestors = known.history().ancestors();
        Instant archived = known.begun();
        if (ancestors.isEmpty() || archived == null) {
            return Mono.just(known);
        }
        TimelineId timeline = known.history().timeline();
        Lsn fork = ancestors.get(ancestors.size() - 1).end();
        WalSegmentName segment = WalSegmentName.of(timeline, fork, size);
        return new ArchivedLog(source.objects(), system, size)
                .of(segment)
                .flatMapIterable(found -> found.facts().newTimelines())
                .filter(begun -> begun.timeline().equals(timeline))
                .next()
                .map(LogFacts.NewTimeline::time)
                .filter(archived::isAfter)
                .map(begun -> new Timelines.Known(known.history(), begun))
                .onErrorResume(SourceLost::isWhy, why -> Mono.empty())
                .defaultIfEmpty(known);
    }

    /**
     * Emits a time at which the timeline had begun for certain. Empty for the first timeline. A checkpoint has only whole seconds,
     * so the promotion may have been up to a second later than it says.
     */
    Mono<Instant> atTheLatest(Timelines.Known known) {
        return Mono.justOrEmpty(known.begun())
                .flatMap(archived -> exactly(known)
                        .mapNotNull(Timelines.Known::begun)
                        .map(begun -> begun.getNano() == 0 ? begun.plusSeconds(1) : begun)
                        .filter(archived::isAfter)
                        .defaultIfEmpty(archived));
    }

    /** Does the same for a timeline whose history file is not read yet. */
    public Mono<Instant> atTheLatest(TimelineId timeline) {
        return new CatalogReader(source)
                .history(system, timeline)
                .onErrorComplete(SourceLost::isWhy)
                .flatMap(this::atTheLatest);
    }
}
