package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.StoredHistory;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.maintenance.retention.KnownTimeline;
import io.tidemark.pipeline.restore.history.SpanSearch;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads what a retention policy needs to know about each timeline: its history, and when it was last written to. */
final class KnownTimelines {
    private static final int AT_ONCE = 4;

    private final Repository repository;

    KnownTimelines(Repository repository) {
        this.repository = repository;
    }

    /** If a history or a time cannot be read, it counts as unknown. The policy then keeps more. */
    List<KnownTimeline> of(Inventory system) {
        return awaitList(Flux.fromIterable(system.timelines())
                .transform(sideBySideInOrder(timeline -> known(system, timeline), AT_ONCE, 1)));
    }

    private Mono<KnownTimeline> known(Inventory system, Timeline timeline) {
        return history(system.system(), timeline)
                .zipWith(written(system.system(), timeline.last()))
                .map(both -> new KnownTimeline(
                        system.system(),
                        timeline.timeline(),
                        both.getT1().orElse(null),
                        both.getT2().orElse(null)));
    }

    private Mono<Optional<TimelineHistory>> history(SystemIdentifier system, Timeline timeline) {
        TimelineId id = timeline.timeline();
        return !timeline.history()
                ? Mono.just(Optional.empty())
                : orNothing(StoredHistory.read(repository.objects(), system, id).map(StoredHistory::history));
    }

    private Mono<Optional<Instant>> written(SystemIdentifier system, @Nullable WalSegmentName last) {
        if (last == null) {
            return Mono.just(Optional.empty());
        }
        ObjectName name = ObjectNames.segment(system, last);
        return orNothing(repository
                .objects()
                .facts(name)
                .mapNotNull(facts -> facts.text("written").map(UtcTime::parse).orElse(null)));
    }

    private static <T> Mono<Optional<T>> orNothing(Mono<T> reading) {
        return reading.map(Optional::of)
                .onErrorResume(
                        error -> error instanceof TidemarkException || error instanceof ObjectMissing,
                        unreadable -> Mono.just(Optional.empty()))
                .defaultIfEmpty(Optional.empty());
    }

    /**
     * Returns the timelines that may be production, of those systems in which the newest backups need not be its backups: some
     * timelines were in use side by side, or are abandoned.
     */
    List<KnownTimeline> lines(RootInfo info, List<KnownTimeline> all) {
        List<KnownTimeline> lines = new ArrayList<>();
        for (Inventory system : info.systems()) {
            Predicate<TimelineId> wanted = mayBeProduction(system);
            all.stream()
                    .filter(one -> one.system().equals(system.system()) && wanted.test(one.timeline()))
                    .forEach(lines::add);
        }
        return lines;
    }

    private Predicate<TimelineId> mayBeProduction(Inventory system) {
        TimelinesInUse inUse;
        try {
            inUse = SpanSearch.timelinesInUse(repository, system);
        } catch (IntegrityFailed | RefusedForSafety unknown) {
            // If a history file is missing, or no backup leads anywhere, each timeline may be the one.
            return any -> true;
        }
        return timeline -> (inUse.isUndecided() || !inUse.abandoned().isEmpty())
                && (inUse.newest().equals(Optional.of(timeline))
                        || inUse.parallel().stream()
                                .anyMatch(one -> one.timeline().equals(timeline)));
    }
}
