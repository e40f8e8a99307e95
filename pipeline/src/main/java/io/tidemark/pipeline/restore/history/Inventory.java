package io.tidemark.pipeline.restore.history;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.SealedObjects;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.TimelineMark;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.expiry.Tombstone;
import io.tidemark.pipeline.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.catalog.holdings.WalLedger;
import io.tidemark.pipeline.restore.RestoreSource;
import io.tidemark.pipeline.restore.directory.UnarchivedWal;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * What a repository has, as one listing shows it: backups, history files and WAL, without those that were removed. No backup
 * has been opened. Not thread-safe; complete when the listing is.
 */
public final class Inventory {
    private final SortedMap<SystemIdentifier, OfSystem> systems = new TreeMap<>();

    /** The objects of one cluster, that is, of one system identifier. */
    public static final class OfSystem {
        private final SystemIdentifier system;
        private final SortedMap<BackupLabel, Long> manifests = new TreeMap<>();
        private final SortedMap<BackupLabel, Tombstone> expired = new TreeMap<>();
        private final SortedSet<TimelineId> histories = new TreeSet<>();
        private final Map<TimelineId, SegmentRuns> wal = new HashMap<>();
        private final List<CatalogName> asFound = new ArrayList<>();
        private ExpiredWal expiredWal = ExpiredWal.NONE;
        private TimelineMarks marks = TimelineMarks.NONE;
        private boolean hasMarks;
        private final Rivals rivals = new Rivals();
        private UnarchivedWal unarchived = new UnarchivedWal();

        OfSystem(SystemIdentifier system) {
            this.system = system;
        }

        public SystemIdentifier system() {
            return system;
        }

        /** The backups that are complete, with the size of their manifest objects. */
        public SortedMap<BackupLabel, Long> manifests() {
            return manifests;
        }

        /** Backups that no retention rule keeps any more. They are still complete. */
        public SortedMap<BackupLabel, Tombstone> expired() {
            return expired;
        }

        /** The WAL that was removed on purpose. If a part of it is in the repository, somebody may have brought it back. */
        public ExpiredWal expiredWal() {
            return expiredWal;
        }

        /** What this repository says about abandoned timelines. */
        public TimelineMarks marks() {
            return marks;
        }

        private void removed(BackupLabel label, RemovalMarks.Removal removal) {
            Tombstone tombstone = removal.tombstone();
            if (removal.phase() == RemovalMarks.Phase.REMOVED) {
                manifests.remove(label);
            } else if (tombstone != null) {
                expired.put(label, tombstone);
            }
        }

        public SortedSet<TimelineId> histories() {
            return histories;
        }

        public Map<TimelineId, SegmentRuns> wal() {
            return wal;
        }

        /**
         * Objects with segments that the repository has only under pg_tde's encryption. Some of the segments may be partial.
         */
        public List<CatalogName> asFound() {
            return asFound;
        }

        /** WAL files that were archived again with another content. */
        public Rivals rivals() {
            return rivals;
        }

        /**
         * Adds an encrypted segment only if the repository does not have the normal form as well. The listing names normal
         * forms first.
         */
        private void addAsFound(CatalogName name, WalSegmentName segment) {
            SegmentRuns normal = wal.get(segment.timeline());
            if (normal == null || normal.runOf(segment).isEmpty()) {
                asFound.add(name);
            }
        }

        /**
         * Removes the names that no segment of this cluster can have, and returns some of them. Called when the segment size is
         * known.
         */
        public List<WalSegmentName> leaveOut(WalSegmentSize size) {
            Stream<WalSegmentName> normal = wal.values().stream().flatMap(runs -> runs.leaveOut(size).stream());
            Stream<WalSegmentName> found =
                    asFound.stream().map(OfSystem::segment).filter(segment -> !segment.fits(size));
            List<WalSegmentName> odd = Stream.concat(normal, found).sorted().toList();
            asFound.removeIf(name -> !segment(name).fits(size));
            rivals.leaveOut(size);
            wal.values().removeIf(SegmentRuns::isEmpty);
            return odd;
        }

        private static WalSegmentName segment(CatalogName asFound) {
            return ((CatalogName.AsFound) asFound.original()).segment();
        }

        /** Adds a segment that the repository has only in another form. Does nothing if the normal form is there. */
        public void insert(WalSegmentName segment, WalSegmentSize size) {
            if (runs(segment.timeline()).runOf(segment).isEmpty()) {
                runs(segment.timeline()).insert(segment, size.bytes());
            }
        }

        /** Adds the segments that only the cluster has which a restore replaces. */
        public void add(UnarchivedWal found, WalSegmentSize size) {
            unarchived = found;
            found.segments().keySet().forEach(segment -> insert(segment, size));
        }

        /** The part of {@link #wal} that is on this host, and not in the repository. */
        public UnarchivedWal unarchived() {
            return unarchived;
        }

        public SegmentRuns runs(TimelineId timeline) {
            return wal.computeIfAbsent(timeline, t -> new SegmentRuns());
        }
    }

    /** Lists the repository, and then reads what was removed. Emits once. */
    public static Mono<Inventory> of(RestoreSource source) {
        return source.store()
                .list("")
                .collect(Inventory::new, Inventory::add)
                .delayUntil(all -> Flux.fromIterable(all.systems.values())
                        .transform(inTurn(system -> withoutRemoved(source.objects(), system), 1)));
    }

    private static Mono<Void> withoutRemoved(SealedObjects objects, OfSystem system) {
        return WalLedger.of(objects, system.system)
                .doOnNext(ledger -> system.expiredWal = ledger)
                .then(system.hasMarks ? TimelineMarks.of(objects, system.system) : Mono.empty())
                .doOnNext(marks -> system.marks = marks)
                .then(RemovalMarks.of(objects, system.system))
                .flatMapMany(marks -> Flux.fromIterable(List.copyOf(system.manifests.keySet()))
                        .transform(inTurn(
                                label -> marks.of(label).doOnNext(removal -> system.removed(label, removal)), 1)))
                .then();
    }

    public SortedMap<SystemIdentifier, OfSystem> systems() {
        return systems;
    }

    private OfSystem of(SystemIdentifier system) {
        return systems.computeIfAbsent(system, OfSystem::new);
    }

    void add(StoredObject object) {
        Optional<CatalogName> name = ObjectNames.parse(object.name());
        name.ifPresent(known -> add(known, object.sizeBytes()));
    }

    /** Other names are ignored, because they do not say what can be restored. A plan looks up its packs itself. */
    private void add(CatalogName name, long sizeBytes) {
        if (name instanceof CatalogName.Segment segment) {
            of(segment.system()).runs(segment.segment().timeline()).add(segment.segment(), sizeBytes);
        } else if (name instanceof CatalogName.History history) {
            of(history.system()).histories().add(history.timeline());
        } else if (name.original() instanceof CatalogName.AsFound asFound) {
            of(asFound.system()).addAsFound(name, asFound.segment());
        } else if (name.original() instanceof CatalogName.Rival rival) {
            of(rival.system()).rivals().add(name, rival);
        } else if (name instanceof CatalogName.Again again) {
            add(again.original(), sizeBytes);
        } else if (name instanceof TimelineMark mark) {
            of(mark.system()).hasMarks = true;
        } else if (name instanceof CatalogName.Manifest manifest) {
            of(manifest.system()).manifests().put(manifest.label(), sizeBytes);
        }
    }
}
