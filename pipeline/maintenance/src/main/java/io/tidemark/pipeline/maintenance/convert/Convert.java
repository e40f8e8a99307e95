package io.tidemark.pipeline.maintenance.convert;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.archive.EncryptedWalConversion;
import io.tidemark.pipeline.archive.EncryptedWalConversion.Outcome;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Compress;
import java.time.Clock;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives every segment that was stored as found its normal form: decrypted, checked and compressed. If a segment cannot be
 * opened now, the report names it and the others are still converted.
 */
public final class Convert {
    /** How many segments are converted at a time. Each one needs a few MiB of memory, and they share the processor. */
    private static final int AT_ONCE = 2;

    private final PrincipalKeys principals;
    private final String tool;
    private final Compress compress;
    private final Clock clock;
    private final EventLog events;

    /**
     * @param principals asked only if a repository does not have the internal keys
     * @param tool Tidemark's name and version, stored with each object
     */
    public Convert(PrincipalKeys principals, String tool, Compress compress, Clock clock, EventLog events) {
        // A key provider that cannot be used must not stop the conversion of segments that do not need it.
        this.principals = principals.orNone();
        this.tool = tool;
        this.compress = compress;
        this.clock = clock;
        this.events = events;
    }

    /** Counts the segments without a normal form. It reads only names; it opens and writes nothing. */
    public ConvertReport plan(Repository repository) {
        Count count = new Count(repository.name());
        for (SystemIdentifier system : awaitList(Systems.of(repository.store()))) {
            awaitEach(segments(repository, system), count::plan);
        }
        return count.report();
    }

    /** Converts the segments. Damaged objects and missing keys are listed in the report; errors of the store end the run. */
    public ConvertReport run(Repository repository) {
        Count count = new Count(repository.name());
        for (SystemIdentifier system : awaitList(Systems.of(repository.store()))) {
            try (EncryptedWalConversion conversion =
                    new EncryptedWalConversion(repository, system, principals, tool, compress, clock, events)) {
                awaitDone(segments(repository, system)
                        .transform(sideBySide(same -> converted(conversion, same, count), AT_ONCE)));
            }
        }
        return count.report();
    }

    /** Emits for each segment the copies of all servers that archived it. */
    private static Flux<List<AsFoundObject>> segments(Repository repository, SystemIdentifier system) {
        return AsFoundObject.of(repository, system).bufferUntilChanged(AsFoundObject::segment);
    }

    private static Mono<Void> converted(EncryptedWalConversion conversion, List<AsFoundObject> same, Count count) {
        Mono<Void> agreed = same.size() < 2 || same.get(0).normal()
                ? Mono.empty()
                : conversion.requireAgreement(
                        same.stream().map(AsFoundObject::name).toList());
        count.segment();
        return agreed.onErrorResume(KeysFailed.class, eachTellsItself -> Mono.empty())
                .thenMany(Flux.fromIterable(same))
                .transform(inTurn(one -> converted(conversion, one, count), 1))
                .then()
                .onErrorResume(
                        Unreadable::isDamaged,
                        why -> Mono.fromRunnable(() -> same.forEach(
                                one -> count.problems.add(one.name().objectName(), why.getMessage()))));
    }

    private static Mono<Void> converted(EncryptedWalConversion conversion, AsFoundObject one, Count count) {
        return conversion
                .convert(one.name())
                .doOnNext(outcome -> count.add(one, outcome))
                .then()
                .onErrorResume(
                        KeysFailed.class,
                        why -> Mono.fromRunnable(
                                () -> count.closed.add(one.name().objectName(), why.getMessage())))
                .onErrorResume(
                        Unreadable::isDamaged,
                        why -> Mono.fromRunnable(
                                () -> count.problems.add(one.name().objectName(), why.getMessage())));
    }

    /** Collects the figures for the report. May be called from any thread. */
    private static final class Count {
        private final String repository;
        private final Remarks closed = new Remarks();
        private final Remarks problems = new Remarks();
        private long asFound;
        private long converted;

        Count(String repository) {
            this.repository = repository;
        }

        /** Called once for each segment, with its copies of all servers that archived it. */
        synchronized void plan(List<AsFoundObject> same) {
            asFound++;
            converted += same.get(0).normal() ? 0 : 1;
        }

        synchronized void segment() {
            asFound++;
        }

        synchronized void add(AsFoundObject one, Outcome outcome) {
            converted += outcome == Outcome.CONVERTED && !one.normal() ? 1 : 0;
        }

        synchronized ConvertReport report() {
            return new ConvertReport(
                    repository, asFound, converted, closed.named(), closed.count(), problems.named(), problems.count());
        }
    }
}
