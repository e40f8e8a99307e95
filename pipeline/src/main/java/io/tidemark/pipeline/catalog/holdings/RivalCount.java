package io.tidemark.pipeline.catalog.holdings;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Counts the files that came with other content than the stored files of their names. Keeps a few names for each timeline in
 * memory.
 */
final class RivalCount {
    private final Repository repository;
    private final SystemIdentifier system;
    private final Map<TimelineId, Names> timelines = new TreeMap<>();
    private long files;

    private RivalCount(Repository repository, SystemIdentifier system) {
        this.repository = repository;
        this.system = system;
    }

    record Result(long files, List<RivalWal> wal) {}

    static Mono<Result> of(Repository repository, SystemIdentifier system) {
        return Mono.defer(() -> {
            RivalCount count = new RivalCount(repository, system);
            return repository
                    .store()
                    .list(ObjectNames.rivalPrefix(system))
                    .doOnNext(object -> count.add(object.name()))
                    .then(Mono.defer(count::result));
        });
    }

    /** Collects the segments of one timeline, whose names come in order. */
    private static final class Names {
        private @Nullable WalSegmentName first;
        private @Nullable WalSegmentName last;
        private @Nullable ObjectName firstObject;
        private @Nullable ObjectName lastObject;
        private long segments;

        void add(WalSegmentName segment, ObjectName object) {
            if (first == null) {
                first = segment;
                firstObject = object;
            }
            segments += segment.equals(last) ? 0 : 1;
            last = segment;
            lastObject = object;
        }
    }

    private void add(ObjectName object) {
        files++;
        ObjectNames.parse(object)
                .filter(name -> name.original() instanceof CatalogName.Rival)
                .flatMap(name -> WalFileName.parse(((CatalogName.Rival) name.original()).file()))
                .filter(file -> file instanceof WalFileName.Segment)
                .ifPresent(file -> timelines
                        .computeIfAbsent(file.timeline(), timeline -> new Names())
                        .add(((WalFileName.Segment) file).name(), object));
    }

    private Mono<Result> result() {
        return Flux.fromIterable(timelines.entrySet())
                .transform(inTurn(entry -> rivals(entry.getKey(), entry.getValue()), 1))
                .collectList()
                .map(wal -> new Result(files, wal));
    }

    private Mono<RivalWal> rivals(TimelineId timeline, Names refused) {
        return stored(timeline, refused)
                .flatMap(stored ->
                        Mono.zip(side(refused), side(stored), (one, other) -> new RivalWal(timeline, one, other)));
    }

    private Mono<Names> stored(TimelineId timeline, Names refused) {
        return repository
                .store()
                .list(ObjectNames.walPrefix(system, timeline))
                .collect(
                        Names::new,
                        (names, object) -> ObjectNames.parse(object.name())
                                .filter(name -> name instanceof CatalogName.Segment)
                                .map(name -> ((CatalogName.Segment) name).segment())
                                .filter(segment -> refused.first == null || segment.compareTo(refused.first) >= 0)
                                .ifPresent(segment -> names.add(segment, object.name())));
    }

    private Mono<RivalWal.Side> side(Names names) {
        return Mono.zip(
                origin(names.firstObject),
                origin(names.lastObject),
                (first, last) -> new RivalWal.Side(
                        names.first, names.last, names.segments, first.node(), first.archived(), last.archived()));
    }

    private record Origin(@Nullable String node, @Nullable Instant archived) {}

    /** Returns unknown values if the object cannot be read, so that the others can still be reported. */
    private Mono<Origin> origin(@Nullable ObjectName object) {
        Origin unknown = new Origin(null, null);
        return object == null
                ? Mono.just(unknown)
                : repository
                        .objects()
                        .facts(object)
                        .map(facts -> new Origin(
                                facts.text("node").orElse(null),
                                facts.text("written").map(UtcTime::parse).orElse(null)))
                        .onErrorResume(TidemarkException.class, unreadable -> Mono.just(unknown))
                        .onErrorResume(StoreException.class, unreadable -> Mono.just(unknown));
    }
}
