package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.archive.AsFoundConversion;
import io.tidemark.pipeline.catalog.Facts;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SealedBody;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.event.EventLog;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.maintenance.convert.AsFoundObject;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Removes WAL segments that were stored as found and have been converted to their normal form. Both forms are read and compared
 * twice, at least a day apart, before the first one is removed. A small index object records when the first comparison was. It
 * is no proof, so the second comparison reads both forms in full again.
 */
public final class ConvertedWal {
    private static final Duration REST = Duration.ofHours(24);
    /** How many segments are compared at a time. Each comparison reads two segments, and they share the processor. */
    private static final int AT_ONCE = 2;

    private final PrincipalKeys principals;
    private final Compress compress;
    private final String tool;
    private final Clock clock;
    private final EventLog events;
    private final Repair.Mode mode;

    /**
     * @param principals asked only if a repository does not have the internal keys
     * @param tool Tidemark's name and version, stored with each index object
     */
    public ConvertedWal(
            PrincipalKeys principals, Compress compress, String tool, Clock clock, EventLog events, Repair.Mode mode) {
        // If a file of the key provider is missing on this host, its keys cannot be fetched. That must not stop the
        // work on other segments.
        this.principals = principals.orNone();
        this.compress = compress;
        this.tool = tool;
        this.clock = clock;
        this.events = events;
        this.mode = mode;
    }

    /**
     * Returns what was done. Segments that cannot be opened now, or that differ, are kept and counted. So are objects that the
     * store refuses to delete.
     */
    public Mono<RepairReport> run(Repository repository) {
        return Mono.defer(() -> {
            RepairCount count = new RepairCount();
            Left left = new Left();
            return Systems.of(repository.store())
                    .transform(inTurn(system -> ofSystem(repository, system, count, left), 1))
                    .then(Mono.fromSupplier(() -> {
                        left.tell(count);
                        return count.report(repository.name());
                    }));
        });
    }

    private Mono<Void> ofSystem(Repository repository, SystemIdentifier system, RepairCount count, Left left) {
        return Mono.using(
                () -> new AsFoundConversion(repository, system, principals, tool, compress, clock, events),
                conversion -> AsFoundObject.of(repository, system)
                        .filter(AsFoundObject::normal)
                        .flatMap(object -> one(repository, conversion, object, count, left), AT_ONCE)
                        .then());
    }

    private Mono<Void> one(
            Repository repository, AsFoundConversion conversion, AsFoundObject object, RepairCount count, Left left) {
        ObjectName note = ObjectNames.index("compared/" + object.stored().name());
        return compared(repository, note)
                .flatMap(at -> {
                    boolean rested = at.filter(then -> !then.plus(REST).isAfter(clock.instant()))
                            .isPresent();
                    if (!rested && (at.isPresent() || mode == Repair.Mode.DRY_RUN)) {
                        return Mono.fromRunnable(left::waits);
                    }
                    return conversion
                            .readBack(object.name())
                            .map(normal ->
                                    rested ? removed(repository, object, note, count) : noted(repository, note, left))
                            .defaultIfEmpty(Mono.fromRunnable(
                                    () -> left.unsure(object, "it has no sound normal form with the same content")))
                            .flatMap(next -> next);
                })
                .onErrorResume(ObjectMissing.class, missing -> unsureUnlessGone(repository, object, missing, left))
                .onErrorResume(
                        AccessRefused.class,
                        why -> Mono.fromRunnable(
                                () -> count.refused(object.stored().name().value(), why)))
                .onErrorResume(
                        ConvertedWal::saysNothing,
                        why -> Mono.fromRunnable(() -> left.unsure(object, String.valueOf(why.getMessage()))));
    }

    /**
     * Counts the segment as not compared, because an object that it needs is missing. If the segment itself is gone, another
     * repair has removed it, and nothing is counted.
     */
    private static Mono<Void> unsureUnlessGone(
            Repository repository, AsFoundObject object, ObjectMissing missing, Left left) {
        return repository
                .store()
                .stat(object.stored().name())
                .doOnNext(there -> left.unsure(object, String.valueOf(missing.getMessage())))
                .then();
    }

    /**
     * Returns whether the error concerns only this object, such as a missing key or damage. Then the work goes on with the next
     * one.
     */
    private static boolean saysNothing(Throwable error) {
        return error instanceof DamagedObject
                || error instanceof TidemarkException known
                        && switch (known.kind()) {
                            case KEYS, INTEGRITY, NOT_IN_THIS_VERSION -> true;
                            case USAGE, STORE, POSTGRES, REFUSED, BUSY, DEADLINE -> false;
                        };
    }

    /** Returns when both forms were first compared. A damaged index object is deleted, and the comparison starts again. */
    private Mono<Optional<Instant>> compared(Repository repository, ObjectName note) {
        return repository
                .objects()
                .facts(note)
                .map(facts -> Optional.of(UtcTime.parse(facts.text("written").orElse(""))))
                .onErrorResume(ObjectMissing.class, none -> Mono.just(Optional.empty()))
                .onErrorResume(
                        error -> saysNothing(error) || error instanceof IllegalArgumentException,
                        damage -> (mode == Repair.Mode.DRY_RUN
                                        ? Mono.<Void>empty()
                                        : repository.store().delete(note))
                                .thenReturn(Optional.empty()));
    }

    private Mono<Void> noted(Repository repository, ObjectName note, Left left) {
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap("the same\n".getBytes(StandardCharsets.UTF_8)),
                digest -> Facts.of("index", digest, clock.instant(), tool),
                compress);
        return repository.objects().put(note, body).then(Mono.fromRunnable(left::waits));
    }

    private Mono<Void> removed(Repository repository, AsFoundObject object, ObjectName note, RepairCount count) {
        Mono<Void> work = mode == Repair.Mode.DRY_RUN
                ? Mono.empty()
                : Flux.just(object.stored().name(), note)
                        .transform(inTurn(name -> repository.store().delete(name), 1))
                        .then();
        return work.then(Mono.fromRunnable(() -> count.object(object.stored())));
    }

    /**
     * Sums up in two lines what was kept, because an outage of a key server can leave thousands of segments. May be called from
     * any thread.
     */
    private static final class Left {
        private long waiting;
        private long unsure;
        private String first = "";

        synchronized void waits() {
            waiting++;
        }

        synchronized void unsure(AsFoundObject object, String why) {
            first = unsure == 0 ? object.stored().name() + ": " + why : first;
            unsure++;
        }

        synchronized void tell(RepairCount count) {
            if (waiting > 0) {
                count.kept(
                        waiting + " converted WAL segments as they were found",
                        "they are removed a day after a repair has compared them with their normal form");
            }
            if (unsure > 0) {
                count.kept(unsure + " WAL segments as they were found", "not compared, " + first);
            }
        }
    }
}
