package io.tidemark.pipeline.maintenance.repair;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * For a store that locks objects against deletion: extends the lock of everything that kept backups need, including packs of
 * older backups. An object is locked only when it is stored, but a backup that is made much later may still refer to it.
 *
 * <p>The following is locked: marker and keyset generations; for each backup that is not being removed, its manifest, packs and
 * captures of pg_tde's keys; timeline history files; and all WAL since the start of the oldest of these backups. {@link Locks} says for how long.
 */
public final class LockExtension {

    private LockExtension() {}

    /**
     * Does nothing if the store does not lock. Objects that are missing, or that the store refuses to lock, are counted. Other
     * errors of the store end the run.
     */
    public static LockReport run(Repository repository, Clock clock) {
        return run(repository, () -> RootInfo.withPacks(repository), clock);
    }

    /** @param listed returns {@link RootInfo#withPacks}. Nothing may have expired since that listing, or it would be locked again */
    public static LockReport run(Repository repository, Supplier<RootInfo> listed, Clock clock) {
        if (repository.store().capabilities().retention().isZero()) {
            return new LockReport(repository.name(), 0, List.of(), 0);
        }
        Locks locks = new Locks(repository.store(), clock.instant());
        long locked = await(locks.each(Flux.just(ObjectNames.MARKER).concatWith(names(repository, ObjectNames.KEYS))));
        for (Inventory system : listed.get().systems()) {
            List<Backup> kept = system.backups().stream().filter(Backup::isKept).toList();
            if (!kept.isEmpty()) {
                locked += await(locks.each(Flux.concat(
                        ofBackups(repository, system, kept),
                        names(repository, ObjectNames.capturePrefix(system.system())),
                        names(repository, ObjectNames.captureKeysPrefix(system.system())))));
                locked += await(locks.byDirectory(wal(repository, system, kept)));
                locked += await(locks.each(streamedOnly(repository, system)));
            }
        }
        return new LockReport(
                repository.name(),
                locked,
                locks.refused().named(),
                locks.refused().count());
    }

    /** Packs that several backups share are locked once. Second objects are few, so all of them are locked. */
    private static Flux<ObjectName> ofBackups(Repository repository, Inventory system, List<Backup> kept) {
        Flux<ObjectName> seconds = names(repository, ObjectNames.backupPrefix(system.system()))
                .filter(name -> ObjectNames.parse(name).orElse(null) instanceof CatalogName.Again);
        return Flux.fromIterable(kept)
                .transform(inTurn(
                        backup -> Flux.fromIterable(system.headsWithPacks().packs(backup.label()))
                                .map(pack -> ObjectNames.pack(system.system(), pack.label(), pack.number()))
                                .concatWithValues(ObjectNames.manifest(system.system(), backup.label())),
                        1))
                .distinct()
                .concatWith(seconds);
    }

    private static Flux<ObjectName> wal(Repository repository, Inventory system, List<Backup> kept) {
        WalSegmentName first = kept.stream()
                .map(Backup::header)
                .filter(Objects::nonNull)
                .map(LockExtension::start)
                .min(WalSegmentName::compareTo)
                .orElseThrow();
        return names(repository, ObjectNames.walPrefix(system.system())).filter(name -> isNotBefore(first, name));
    }

    /** Returns the streamed pieces of segments that are not archived. */
    private static Flux<ObjectName> streamedOnly(Repository repository, Inventory system) {
        WalSegmentSize size = system.streamed().isEmpty() ? null : system.segmentSize();
        SegmentRuns archived = system.normalSegments();
        return size == null
                ? Flux.empty()
                : new StreamedSegments(repository.objects(), system.system())
                        .objectsOf(size, segment -> Mono.just(!archived.contains(segment)))
                        .map(StoredObject::name);
    }

    /** Returns the backup's first segment as if it were on timeline 1, because only positions are compared. */
    private static WalSegmentName start(ManifestLine.Header header) {
        return WalSegmentName.of(
                TimelineId.FIRST, header.redo(), header.cluster().segmentSize());
    }

    private static boolean isNotBefore(WalSegmentName first, ObjectName name) {
        WalSegmentName segment = ObjectNames.walSegment(name);
        return segment == null || segment.withTimeline(TimelineId.FIRST).compareTo(first) >= 0;
    }

    private static Flux<ObjectName> names(Repository repository, String prefix) {
        return repository.store().list(prefix).map(StoredObject::name);
    }
}
