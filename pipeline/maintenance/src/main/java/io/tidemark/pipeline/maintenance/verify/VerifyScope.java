package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.NeededWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** What one pass of {@code verify} has to read of one system, divided into units. Closing it frees its temporary file. */
final class VerifyScope implements AutoCloseable {
    private final Repository repository;
    private final SealedObjects objects;
    private final Inventory system;
    private final VerifyRequest request;
    private final Clock clock;
    private final NeededChunks needs;
    private final List<BackupLabel> backups;
    private final NeededWal needed;
    private final @Nullable ArchivedWal wal;

    /** Backups of which the manifest or a layout cannot be read. */
    private final Set<BackupLabel> unread = new HashSet<>();

    private final Map<CatalogName, Long> storedCaptures = new LinkedHashMap<>();

    VerifyScope(Repository repository, Inventory system, VerifyRequest request, Clock clock, Scheduler cpu) {
        this.repository = repository;
        this.objects = request.digests() == VerifyRequest.Digests.ALL
                ? repository.objects()
                : repository.objects().withoutDigests();
        this.system = system;
        this.request = request;
        this.clock = clock;
        BackupLabel asked = request.backup();
        List<RootInfo.Backup> chosen = system.backups().stream()
                .filter(backup ->
                        backup.state() == RootInfo.State.COMPLETE || backup.state() == RootInfo.State.UNREADABLE)
                .filter(backup -> asked == null
                        ? system.unexpired().contains(backup.label())
                        : backup.label().equals(asked))
                .toList();
        this.backups = chosen.stream().map(RootInfo.Backup::label).toList();
        this.needed = new NeededWal(
                chosen.stream()
                        .map(RootInfo.Backup::header)
                        .filter(Objects::nonNull)
                        .toList(),
                system.expiredWal());
        WalSegmentSize size = Healing.sizeOf(system);
        this.wal = size == null ? null : new ArchivedWal(objects, system, size, this::isWanted, clock);
        this.needs = new NeededChunks(objects, system.system(), request.spill(), request.digests(), cpu);
    }

    private boolean isWanted(WalSegmentName segment) {
        return request.backup() == null
                ? needed.has(segment)
                : needed.backups().stream().anyMatch(backup -> NeededWal.isOwn(backup, new LogSpan(segment, segment)));
    }

    /**
     * Reads the manifests and their layouts, and looks for missing objects. Every shard needs that to know its work.
     *
     * @param verified what earlier runs have read
     */
    void begin(Set<String> verified, Verdicts verdicts) {
        backups.forEach(label -> verdicts.add(Unit.Result.guarded(() -> readManifest(label))));
        needs.readLayouts();
        needs.packs().forEach(pack -> unread.addAll(needs.labels(pack.withoutLayout)));
        MissingObjects missing = new MissingObjects(repository, system, clock.instant());
        List<Damage> found = new ArrayList<>(missing.manifests());
        found.addAll(missing.histories(needed));
        if (wal != null) {
            found.addAll(missing.wal(needed, wal.size(), verified));
        } else if (!system.segments().timelines().isEmpty()) {
            verdicts.add(Unit.Result.unchecked(new IntegrityFailed("the WAL of system " + system.system()
                    + " was not read: no backup and none of its first segments says how large a segment is")));
        }
        found.stream()
                .filter(damage -> request.share().has(ArchivedWal.sharedAs(damage.object())))
                .forEach(verdicts::add);
        // Captures are stored before what needs them, so they are listed last.
        for (String prefix :
                List.of(ObjectNames.capturePrefix(system.system()), ObjectNames.captureKeysPrefix(system.system()))) {
            awaitEach(
                    objects.list(prefix),
                    object -> ObjectNames.parse(object.name())
                            .ifPresent(name -> storedCaptures.put(name.original(), object.sizeBytes())));
        }
    }

    private Unit.Result readManifest(BackupLabel label) {
        CatalogName manifest = new CatalogName.Manifest(system.system(), label);
        unread.add(label);
        RuntimeException failure = Unit.damageOf(objects, () -> {
            if (isQuick()) {
                Unit.authenticate(objects, manifest);
                needs.addHead(label);
            } else {
                needs.add(label);
            }
        });
        if (failure == null) {
            unread.remove(label);
        }
        return Unit.Result.of(manifest, failure == null ? null : Damage.of(manifest, failure, clock.instant()));
    }

    List<Unit> units() {
        List<Unit> units = new ArrayList<>();
        storedCaptures.forEach((capture, bytes) -> {
            if (request.backup() == null || isOfBackup(capture)) {
                units.add(small(capture, bytes, this::ofCapture));
            }
        });
        system.histories().stream().filter(needed::has).forEach(timeline -> units.add(history(timeline)));
        needs.packs()
                .forEach(pack -> units.add(
                        isQuick()
                                ? authenticated(pack)
                                : PackVerification.unit(
                                        objects, needs, pack, repository.derivations()::pages, unread, clock)));
        if (wal != null) {
            units.addAll(
                    wal.units(isQuick() ? this::authenticated : stretch -> new WalVerification(wal, stretch).run()));
            units.addAll(new UnfinishedWal(objects, system, wal.size(), clock).units(this::isWanted));
        }
        system.lastPartials().stream()
                .filter(file -> isWanted(Objects.requireNonNull(file.walSegment())))
                .forEach(file -> units.add(partial(file)));
        if (request.backup() == null && system.rivals() > 0) {
            awaitEach(
                    objects.list(ObjectNames.rivalPrefix(system.system())),
                    object -> ObjectNames.parse(object.name())
                            .filter(CatalogName.Rival.class::isInstance)
                            .ifPresent(rival -> units.add(small(rival, object.sizeBytes(), damage -> damage))));
        }
        return units;
    }

    private boolean isQuick() {
        return request.digests() == VerifyRequest.Digests.NONE;
    }

    private Unit authenticated(NeededChunks.Needed pack) {
        CatalogName name = needs.name(pack);
        return Unit.of(name, pack.pack.objectLength(), () -> judged(name, () -> Unit.authenticate(objects, name)));
    }

    /** Segments that are streamed, or that pg_tde still encrypts, are rare. They are verified in full. */
    private Unit.Result authenticated(LogSpan stretch) {
        ArchivedWal stored = Objects.requireNonNull(wal);
        List<WalSegmentName> segments =
                stretch.names(stored.size(), LogSpan.Order.OLDEST_FIRST).toList();
        if (!segments.stream().allMatch(stored::isNormal)) {
            return new WalVerification(stored, stretch).run();
        }
        return judged(stored.name(stretch.first()), () -> {
            for (WalSegmentName segment : segments) {
                Unit.authenticate(objects, stored.name(segment));
                if (!storedCaptures.isEmpty() || !needs.captures().isEmpty()) {
                    stored.uses(await(objects.facts(stored.name(segment).objectName())));
                }
            }
        });
    }

    private Unit.Result judged(CatalogName object, Runnable reading) {
        RuntimeException failure = Unit.damageOf(objects, reading);
        return Unit.Result.of(object, failure == null ? null : Damage.of(object, failure, clock.instant()));
    }

    private boolean isOfBackup(CatalogName capture) {
        return needs.captures().contains(capture instanceof CatalogName.CaptureKeys keys ? keys.files() : capture);
    }

    private Unit small(CatalogName object, long bytes, UnaryOperator<Damage> completing) {
        return Unit.of(object, bytes, () -> {
            RuntimeException failure =
                    Unit.damageOf(objects, () -> awaitDone(Buffers.drained(objects.file(object.objectName()))));
            return Unit.Result.of(
                    object, failure == null ? null : completing.apply(Damage.of(object, failure, clock.instant())));
        });
    }

    /** The key is no name of WAL, because such an entry in the list of verified objects says that the whole segment was there. */
    private Unit partial(CatalogName file) {
        ObjectName key = ObjectName.of(file.objectName().value() + ".read");
        return new Unit(
                key,
                ArchivedWal.sharedAs(file),
                1,
                0,
                small(file, 0, damage -> damage).work());
    }

    private Unit history(TimelineId timeline) {
        CatalogName history = new CatalogName.History(system.system(), timeline);
        return Unit.of(
                history,
                0,
                () -> judged(history, () -> awaitDone(StoredHistory.read(objects, system.system(), timeline))));
    }

    private Damage ofCapture(Damage damage) {
        return wal == null ? damage : damage.withSegments(wal.usersOf(damage.object()));
    }

    /** Adds the captures that manifests or the segments that were read name, and that are missing or have lost their internal keys. */
    void end(Verdicts verdicts) {
        Stream.concat(needs.captures().stream(), wal == null ? Stream.empty() : wal.captures().stream())
                .distinct()
                .flatMap(capture ->
                        storedCaptures.containsKey(capture) ? lostKeys(capture).stream() : Stream.of(capture))
                .forEach(missing -> verdicts.add(ofCapture(Damage.missing(missing, clock.instant()))));
    }

    /** A capture that cannot be read is reported by its own unit. */
    private Optional<CatalogName> lostKeys(CatalogName stored) {
        if (!(stored instanceof CatalogName.Capture capture)) {
            return Optional.empty();
        }
        CatalogName keys = capture.keys();
        return storedCaptures.containsKey(keys)
                ? Optional.empty()
                : awaitOptional(new CaptureReader(objects, capture.system())
                        .hadKeys(capture.node(), capture.capture())
                        .onErrorComplete(Unreadable::isAboutOneObject)
                        .filter(had -> had)
                        .map(had -> keys));
    }

    /** Whether a name is that of a segment which should be there. Its entry in the list of verified objects is the proof of that. */
    boolean isMissingWal(String name) {
        return ObjectNames.parse(ObjectName.of(name))
                .map(CatalogName::walSegment)
                .filter(segment -> needed.has(segment) && !system.segments().contains(segment))
                .isPresent();
    }

    boolean isComplete() {
        return unread.isEmpty();
    }

    List<BackupLabel> backups() {
        return backups;
    }

    @Override
    public void close() {
        needs.close();
    }
}
