package io.tidemark.pipeline.keys.tde;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Copies of the old objects that a full backup and the WAL after it need: pg_tde's key files, and the history file of its timeline. These keep
 * their names for months, so a rule that deletes by age takes them while the backup is young. Only {@code init} reads a spare. The methods block.
 */
public record BackupSpares(Repository repository, EventLog events) {
    private static final String PREFIX = ObjectNames.SPARES + "backup/";
    private static final Set<CatalogName.Kind> KINDS =
            Set.of(CatalogName.Kind.CAPTURE, CatalogName.Kind.CAPTURE_KEYS, CatalogName.Kind.HISTORY);
    private static final int AT_ONCE = 4;
    private static final EventKind NOT_STORED =
            new EventKind("TM-KEY-014", Severity.WARN, "the backup has no spares of the older objects that it needs");
    private static final EventKind NOT_PUT_BACK = new EventKind(
            "TM-KEY-015", Severity.WARN, "an object that a backup needs is gone, and its spare could not be put back");

    private record Spare(BackupLabel backup, ObjectName original) {
        static @Nullable Spare of(ObjectName name) {
            String[] parts = name.value().substring(PREFIX.length()).split("/", 2);
            return parts.length == 2
                            && BackupLabel.isValid(parts[0])
                            && ObjectNames.parse(ObjectName.of(parts[1]))
                                    .filter(one -> KINDS.contains(one.kind()))
                                    .isPresent()
                    ? new Spare(new BackupLabel(parts[0]), ObjectName.of(parts[1]))
                    : null;
        }

        ObjectName name() {
            return ObjectName.of(PREFIX + backup + "/" + original.value());
        }

        ObjectName manifest() {
            return ObjectNames.manifest(Systems.system(original).orElseThrow(), backup);
        }
    }

    /** Stores the spares of a backup that exists. A failure is only a warning. */
    public void store(Header backup) {
        awaitDone(needed(backup)
                .transform(sideBySide(
                        original -> copy(original, new Spare(backup.label(), original).name())
                                // Internal keys are not always kept.
                                .onErrorComplete(ObjectMissing.class),
                        AT_ONCE,
                        1))
                .then()
                .onErrorResume(Unreadable::isFromRepository, why -> warn(NOT_STORED, why)));
    }

    private Flux<ObjectName> needed(Header backup) {
        SystemIdentifier system = backup.cluster().systemIdentifier();
        ObjectName manifest = ObjectNames.manifest(system, backup.label());
        Flux<ObjectName> history = backup.timeline().equals(TimelineId.FIRST)
                ? Flux.empty()
                : Flux.just(ObjectNames.history(system, backup.timeline()));
        return ManifestReader.head(repository.objects().file(manifest), manifest.value())
                .ofType(ManifestLine.Capture.class)
                .map(line -> new CatalogName.Capture(system, line.node(), line.capture()))
                .collectList()
                .flatMapMany(own ->
                        own.isEmpty() ? Flux.empty() : Flux.fromIterable(own).concatWith(ofWal(backup)))
                .distinct()
                .concatMapIterable(capture -> List.of(capture.keys().objectName(), capture.objectName()), 1)
                .concatWith(history);
    }

    /** Later segments name the same capture as the first one, or one that is younger than the backup. The archiver may be on another node. */
    private Mono<CatalogName.Capture> ofWal(Header backup) {
        SystemIdentifier system = backup.cluster().systemIdentifier();
        WalSegmentSize size = backup.cluster().segmentSize();
        StoredSegments stored = WalView.archived(repository.objects(), system);
        // The first segment of a standby's backup may not be archived yet.
        return Flux.just(backup.redo(), backup.redo().plus(-size.bytes()))
                .transform(inTurn(
                        at -> stored.find(WalSegmentName.of(backup.timeline(), at, size))
                                .onErrorComplete(ObjectMissing.class),
                        1))
                .next()
                .flatMap(form -> Mono.justOrEmpty(CaptureReader.named(system, form.facts())));
    }

    /** Stores each object again that a backup has a spare of, and that is gone. A failure is only a warning. */
    public void putBack() {
        for (Spare spare : all()) {
            if (!exists(spare.original()) && exists(spare.manifest())) {
                awaitDone(copy(spare.name(), spare.original())
                        .onErrorResume(Unreadable::isFromRepository, why -> warn(NOT_PUT_BACK, why)));
            }
        }
    }

    /** Deletes the spares of the backups that are gone, if this identity may. */
    public void prune(Set<BackupLabel> kept) {
        try {
            all().stream()
                    .filter(spare -> !kept.contains(spare.backup()) && !exists(spare.manifest()))
                    .forEach(spare -> awaitDone(repository.store().delete(spare.name())));
        } catch (StoreException mayNot) {
            // The next expiry that removes a backup tries again.
        }
    }

    private List<Spare> all() {
        return awaitList(
                repository.objects().names(PREFIX).mapNotNull(Spare::of).onErrorComplete(AccessRefused.class));
    }

    /** A listing needs no right to read the object. */
    private boolean exists(ObjectName name) {
        return await(repository.objects().names(name.value()).hasElements());
    }

    private Mono<Void> copy(ObjectName from, ObjectName to) {
        SealedObjects objects = repository.withoutWitness().objects();
        return objects.read(
                        from,
                        exact -> objects.exactly()
                                .facts(exact)
                                .flatMap(facts -> objects.put(
                                        to,
                                        SealedBody.ofContent(
                                                () -> objects.exactly().checkedContent(exact), facts))))
                .then();
    }

    private Mono<Void> warn(EventKind kind, Throwable why) {
        return Mono.fromRunnable(() -> events.report(
                Event.of(kind).with("repository", repository.store().location()).with("why", SystemWords.of(why))));
    }
}
