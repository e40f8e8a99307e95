package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.archive.EncryptedWalConversion;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.maintenance.change.Deletion;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.convert.AsFoundObject;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Removes WAL segments that were stored as found and have been converted to their normal form. Both forms are read and compared
 * twice, at least a day apart, before the first one is removed. A small index object records when the first comparison was. It
 * is no proof, so the second comparison reads both forms in full again.
 */
final class ConvertedWal {
    private static final Duration REST = Duration.ofHours(24);
    /** How many segments are compared at a time. Each comparison reads two segments, and they share the processor. */
    private static final int AT_ONCE = 2;

    private final Repository repository;
    private final MarkWriter writer;
    private final Deletion deletion;

    // What was kept is summed up in two lines, because an outage of a key server can leave thousands of segments.
    private final AtomicLong waiting = new AtomicLong();
    private final Remarks unsure = new Remarks();

    private ConvertedWal(Repository repository, MarkWriter writer, RunMode mode) {
        this.repository = repository;
        this.writer = writer;
        this.deletion = new Deletion(repository, mode);
    }

    /**
     * Returns what was done. Segments that cannot be opened now, or that differ, are kept and counted. So are objects that the store refuses
     * to delete.
     *
     * @param principals asked only if the repository does not have the internal keys
     */
    static RepairReport run(
            Repository repository, PrincipalKeys principals, EventLog events, MarkWriter writer, RunMode mode) {
        ConvertedWal run = new ConvertedWal(repository, writer, mode);
        // If a file of the key provider is missing on this host, its keys cannot be fetched. That must not stop the
        // work on other segments.
        PrincipalKeys available = principals.orNone();
        for (SystemIdentifier system : awaitList(Systems.of(repository.store()))) {
            try (EncryptedWalConversion conversion = new EncryptedWalConversion(
                    repository, system, available, writer.tool(), writer.compress(), writer.clock(), events)) {
                awaitDone(AsFoundObject.of(repository, system)
                        .filter(AsFoundObject::normal)
                        .transform(sideBySide(object -> run.compare(conversion, object), AT_ONCE)));
            }
        }
        Remarks kept = new Remarks();
        if (run.waiting.get() > 0) {
            kept.add(
                    run.waiting + " converted WAL segments as they were found",
                    "they are removed a day after a repair has compared them with their normal form");
        }
        if (run.unsure.count() > 0) {
            kept.add(
                    run.unsure.count() + " WAL segments as they were found",
                    "not compared, " + run.unsure.named().get(0));
        }
        return RepairReport.of(repository, run.deletion, List.of(), kept);
    }

    private Mono<Void> compare(EncryptedWalConversion conversion, AsFoundObject object) {
        ObjectName name = object.stored().name();
        ObjectName note = ObjectNames.index("compared/" + name);
        return compared(note)
                .flatMap(at -> {
                    boolean rested = at.filter(then ->
                                    !then.plus(REST).isAfter(writer.clock().instant()))
                            .isPresent();
                    if (!rested && (at.isPresent() || deletion.mode().isDryRun())) {
                        return Mono.fromRunnable(waiting::incrementAndGet);
                    }
                    return conversion.readBack(object.name()).hasElement().flatMap(same -> {
                        if (!same) {
                            return noted(unsure, name, "there is no intact decrypted copy with the same content");
                        }
                        return rested ? deletion.deleting(object.stored(), List.of(note)) : putNote(note);
                    });
                })
                // If the segment itself is gone, another repair has removed it, and nothing is counted.
                .onErrorResume(
                        ObjectMissing.class,
                        missing -> repository
                                .store()
                                .stat(name)
                                .flatMap(there -> noted(unsure, name, missing.getMessage())))
                .onErrorResume(AccessRefused.class, why -> noted(deletion.refused(), name, why.getMessage()))
                .onErrorResume(ConvertedWal::saysNothing, why -> noted(unsure, name, why.getMessage()));
    }

    private static Mono<Void> noted(Remarks remarks, ObjectName name, @Nullable String why) {
        return Mono.fromRunnable(() -> remarks.add(name, why));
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
    private Mono<Optional<Instant>> compared(ObjectName note) {
        return repository
                .objects()
                .facts(note)
                .map(facts -> UtcTime.parse(facts.text("written").orElse("")))
                .onErrorComplete(ObjectMissing.class)
                .onErrorResume(
                        error -> saysNothing(error) || error instanceof IllegalArgumentException,
                        damage -> deletion.mode().isDryRun()
                                ? Mono.empty()
                                : repository.store().delete(note).then(Mono.empty()))
                .singleOptional();
    }

    private Mono<Void> putNote(ObjectName note) {
        return repository
                .objects()
                .put(note, writer.body("index", "the same\n".getBytes(StandardCharsets.UTF_8), facts -> facts))
                .then(Mono.fromRunnable(waiting::incrementAndGet));
    }
}
