package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Locks objects of one store for its retention from now on, and counts them.
 *
 * <p>WAL has far more objects than a backup should send requests. So a directory with many segments is locked for up to a quarter longer:
 * until the end of a period, which stays the same for several backups. Its last object is locked after all others, and one second longer for
 * each object of the directory. A later run that finds exactly this time knows that the whole directory is done. A run that was killed, a
 * refused lock and a segment that came later all leave another time there.
 */
final class Locks {
    private static final int AT_ONCE = 8;
    private static final int PERIODS_OF_RETENTION = 4;
    /** Fewer objects than this are locked one by one, for exactly the retention. */
    private static final int MANY = 64;

    private final ObjectStore store;
    private final Instant until;
    private final Instant endOfPeriod;
    private final Remarks refused = new Remarks();

    Locks(ObjectStore store, Instant now) {
        this.store = store;
        Duration retention = store.capabilities().retention();
        this.until = now.plus(retention);
        long period = Math.max(1, retention.toSeconds() / PERIODS_OF_RETENTION);
        this.endOfPeriod = Instant.ofEpochSecond((until.getEpochSecond() / period + 1) * period);
    }

    /** Returns how many of the objects are locked now. */
    Mono<Long> each(Flux<ObjectName> names) {
        return each(names, until);
    }

    /**
     * Returns how many of the objects are locked now.
     *
     * @param sorted objects of WAL, in the order of their names
     */
    Mono<Long> byDirectory(Flux<ObjectName> sorted) {
        return sorted.bufferUntilChanged(
                        name -> name.value().substring(0, name.value().lastIndexOf('/') + 1))
                .transform(sideBySide(
                        names -> names.size() < MANY ? each(Flux.fromIterable(names)) : directory(names), 2, 1))
                .reduce(0L, Long::sum);
    }

    /** Returns the objects that are missing, or that the store has refused to lock. */
    Remarks refused() {
        return refused;
    }

    private Mono<Long> directory(List<ObjectName> names) {
        int others = names.size() - 1;
        ObjectName last = names.get(others);
        Instant mark = endOfPeriod.plusSeconds(names.size());
        Mono<Long> anew = each(Flux.fromIterable(names.subList(0, others)), endOfPeriod)
                .flatMap(locked -> each(Flux.just(last), locked == others ? mark : endOfPeriod)
                        .map(one -> locked + one));
        return store.lockedUntil(last)
                .onErrorComplete(AccessRefused.class)
                .filter(mark::equals)
                .map(done -> (long) names.size())
                .switchIfEmpty(anew);
    }

    private Mono<Long> each(Flux<ObjectName> names, Instant time) {
        return names.transform(sideBySide(
                        name -> store.retain(name, time)
                                .thenReturn(name)
                                .onErrorResume(
                                        error -> error instanceof AccessRefused || error instanceof ObjectMissing,
                                        why -> Mono.fromRunnable(() -> refused.add(name, why.getMessage()))),
                        AT_ONCE))
                .count();
    }
}
