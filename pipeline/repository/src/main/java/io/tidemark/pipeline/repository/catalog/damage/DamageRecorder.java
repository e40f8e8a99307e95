package io.tidemark.pipeline.repository.catalog.damage;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.AccessRefused;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Records the damage that a command meets in one repository, or reports it if it may not write there. The object is read once
 * more first, so that a fault on the way from the store is not taken for damage.
 */
public final class DamageRecorder implements SealedObjects.DamageWitness {
    private static final EventKind RECORDED = new EventKind(
            "TM-DAM-001",
            Severity.ERROR,
            "an object is corrupt or missing, and the repository remembers that; `tidemark verify` says what is affected");
    private static final EventKind NOT_RECORDED = new EventKind(
            "TM-DAM-002",
            Severity.ERROR,
            "an object is corrupt or missing, and that was not recorded; run `tidemark verify` with an identity that may write");

    /** The command that has met the damage waits meanwhile. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** The rest is left to {@code verify}, so that a wrecked repository does not hold a command up. */
    private static final int MOST_OBJECTS = 100;

    private final String repository;
    private final Clock clock;
    private final Supplier<EventLog> events;
    private final BooleanSupplier mayWrite;
    private final Scheduler timer;
    private final Map<CatalogName, Mono<Void>> met = new ConcurrentHashMap<>();

    /** @param mayWrite false in a dry run */
    public DamageRecorder(
            String repository, Clock clock, Supplier<EventLog> events, BooleanSupplier mayWrite, Scheduler timer) {
        this.repository = repository;
        this.clock = clock;
        this.events = events;
        this.mayWrite = mayWrite;
        this.timer = timer;
    }

    @Override
    public Mono<Void> met(SealedObjects objects, CatalogName name) {
        SystemIdentifier system = Systems.system(name.objectName()).orElse(null);
        if (system == null || !KnownDamage.isReadByRestores(name) || met.size() >= MOST_OBJECTS) {
            return Mono.empty();
        }
        DamageRecords records = new DamageRecords(objects, system);
        return met.computeIfAbsent(
                name,
                first -> records.of(name.objectName())
                        .hasElement()
                        .onErrorReturn(AccessRefused.class, false)
                        .filter(known -> !known)
                        .flatMap(unknown -> confirmed(objects, name))
                        .flatMap(damage -> record(records, damage))
                        .timeout(PATIENCE, timer)
                        .onErrorComplete()
                        .cache());
    }

    /** Only a missing pack is damage here. Other objects may have expired a moment ago. */
    private Mono<Damage> confirmed(SealedObjects objects, CatalogName name) {
        return Buffers.drained(objects.file(name.objectName()))
                .then(Mono.<Damage>empty())
                .onErrorResume(objects::isDamage, why -> Mono.just(Damage.of(name, why, clock.instant())))
                .filter(damage -> damage.kind() != Damage.Kind.MISSING || name instanceof CatalogName.Pack);
    }

    private Mono<Void> record(DamageRecords records, Damage damage) {
        if (!mayWrite.getAsBoolean()) {
            return Mono.fromRunnable(
                    () -> events.get().report(event(NOT_RECORDED, damage).with("because", "this run writes nothing")));
        }
        return records.forms(damage.object())
                .flatMap(forms -> records.put(damage.withForms(forms)))
                .thenReturn(event(RECORDED, damage))
                .onErrorResume(why -> Mono.just(event(NOT_RECORDED, damage).with("because", SystemWords.of(why))))
                .doOnNext(event -> events.get().report(event))
                .then();
    }

    private Event event(EventKind kind, Damage damage) {
        return Event.of(kind).with("repository", repository).with("why", damage.why());
    }
}
