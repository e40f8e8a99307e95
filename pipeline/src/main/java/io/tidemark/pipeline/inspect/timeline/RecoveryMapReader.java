package io.tidemark.pipeline.inspect.timeline;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.RepositoryInventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.SystemOf;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.inspect.keys.KeyAudit;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads the {@link RecoveryMap} of a repository from object names, backup headers, history files and facts about WAL. */
public final class RecoveryMapReader {
    private final Clock clock;
    private final long searched;

    private RecoveryMapReader(Clock clock, long searched) {
        this.clock = clock;
        this.searched = searched;
    }

    /** Searches all WAL for restore points and damage. */
    public static RecoveryMapReader whole(Clock clock) {
        return new RecoveryMapReader(clock, Long.MAX_VALUE);
    }

    /**
     * Searches only the newest WAL for restore points and damage. For callers that read the map again and again.
     *
     * @param segments how many segments to search in each cluster
     */
    public static RecoveryMapReader recent(Clock clock, long segments) {
        return new RecoveryMapReader(clock, segments);
    }

    /** Reads the map. Fails if the store fails. If a single object cannot be read, the map lists that under {@code doubts}. */
    public Mono<RecoveryMap> of(Repository repository) {
        return Mono.zip(
                        new RepositoryInventory().of(repository),
                        new KeyAudit().brief(repository).collectList())
                .flatMap(both -> Flux.fromIterable(both.getT1().systems())
                        .transform(inTurn(
                                system ->
                                        system(repository, system).map(lanes -> KeyRotations.into(lanes, both.getT2())),
                                1))
                        .collectList()
                        .map(this::joined)
                        .flatMap(map -> withDecisions(repository, both.getT1(), map)));
    }

    /** Adds which timelines are abandoned, and a doubt if a restore would ask which one is production. */
    private static Mono<RecoveryMap> withDecisions(Repository repository, RootInfo info, RecoveryMap map) {
        List<String> doubts = new ArrayList<>(map.doubts());
        return Flux.fromIterable(info.systems())
                .transform(inTurn(system -> TimelinesInUse.of(repository, system)
                        // The lanes already show a missing history file or backup.
                        .onErrorComplete(why -> why instanceof IntegrityFailed || why instanceof RefusedForSafety)
                        .doOnNext(inUse ->
                                inUse.parallel().forEach(one -> doubts.add("which timeline is production: " + one)))
                        .map(inUse -> Map.entry(system.system(), Set.copyOf(inUse.abandoned())))))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                .map(abandoned -> new RecoveryMap(map.at(), map.lanes(), doubts, abandoned));
    }

    private Mono<SystemLanes> system(Repository repository, SystemOf system) {
        return system.segmentSize() == null
                ? Mono.just(SystemLanes.withoutWal(system))
                : new SystemReader(repository, system, system.segmentSize(), searched).lanes();
    }

    private RecoveryMap joined(List<SystemLanes> systems) {
        List<RecoveryMap.Lane> lanes = new ArrayList<>();
        List<String> doubts = new ArrayList<>();
        systems.forEach(system -> {
            lanes.addAll(system.lanes());
            doubts.addAll(system.doubts());
        });
        return new RecoveryMap(clock.instant(), lanes, doubts);
    }
}
