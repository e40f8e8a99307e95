package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Says which objects of one system belong into the target. */
final class Selection {
    final Inventory source;
    final List<Header> backups;
    final PackPlan packs;
    private final Predicate<CatalogName> data;
    private final boolean hasUnreadableBackup;

    /** How each kind of object is copied. */
    enum Part {
        /** WAL, and pg_tde's keys. */
        DATA,
        /** Streamed WAL, which is deleted within minutes while production writes. So it waits for the last pass. */
        STREAMED,
        /** Decisions and records, which may still change. They wait for the last pass too. */
        RECORD,
        /** Made anew, a cache, or only about the old repository. */
        NOT_AS_IT_IS;

        static Part of(CatalogName name) {
            return switch (name.kind()) {
                case AGAIN -> of(name.original());
                case SEGMENT, PARTIAL, AS_FOUND, BACKUP_HISTORY, HISTORY, RIVAL, CAPTURE, CAPTURE_KEYS -> DATA;
                case STREAM_PIECE -> STREAMED;
                case INTENT,
                        PUBLISHED,
                        TOMBSTONE,
                        TOMBSTONE_DECISION,
                        HOLD,
                        HOLD_CHANGE,
                        TIMELINE_MARK,
                        EXPIRED_WAL,
                        REHEARSAL,
                        JOURNAL,
                        VERIFIED -> RECORD;
                case MARKER, GENERATION, PACK, MANIFEST, DAMAGE, INDEX, CLAIM -> NOT_AS_IT_IS;
            };
        }
    }

    private Selection(
            Pass pass,
            Inventory source,
            List<Header> backups,
            Predicate<CatalogName> data,
            boolean hasUnreadableBackup) {
        this.source = source;
        this.backups = backups;
        this.packs = new PackPlan(pass, source, backups);
        this.data = data;
        this.hasUnreadableBackup = hasUnreadableBackup;
    }

    static Selection whole(Pass pass, Inventory source) {
        return new Selection(pass, source, source.completeBackups(), any -> true, namesUnreadable(pass, source));
    }

    /** For a target that is in use: what it has expired or replaced since then must not come back. */
    static Selection afterFinish(Pass pass, Inventory source) {
        Inventory target = new Inventory(pass.to, source.system());
        RemovalMarks removals = RemovalMarks.of(pass.to.objects(), source.system());
        ExpiredWal expired = target.expiredWal();
        SegmentRuns archived = target.normalSegments();
        WalSegmentSize size = source.segmentSize();
        return new Selection(
                pass,
                source,
                source.completeBackups().stream()
                        .filter(backup -> await(removals.exists(backup.label())))
                        .toList(),
                name -> {
                    WalSegmentName segment = segment(name, size);
                    boolean standsIn = name instanceof StreamPiece || name instanceof CatalogName.AsFound;
                    return segment == null || !expired.isRemoved(segment) && !(standsIn && archived.contains(segment));
                },
                namesUnreadable(pass, source));
    }

    static Selection export(Pass pass, Inventory source, Header backup, Predicate<CatalogName> data) {
        return new Selection(pass, source, List.of(backup), data, /* hasUnreadableBackup= */ false);
    }

    /** Returns a test for the WAL that makes one backup consistent, and for the key files of both. */
    static Predicate<CatalogName> ofBackup(Inventory source, Header backup) {
        SystemIdentifier system = source.system();
        WalSegmentSize size = backup.cluster().segmentSize();
        SortedSet<WalSegmentName> wal = new TreeSet<>();
        TimelineId newest = backup.timeline();
        if (backup.origin() != BackupOrigin.STOPPED && backup.redo().isBefore(backup.archivedUntil())) {
            LogSpan own = new LogSpan(
                    WalSegmentName.of(newest, backup.redo(), size),
                    WalSegmentName.of(newest, backup.archivedUntil().plus(-1), size));
            // If a promotion came during the backup, a later timeline has the rest.
            LogSpan.names(List.of(own), size)
                    .forEach(segment -> wal.add(source.segments().timelines().tailSet(segment.timeline()).stream()
                            .map(segment::withTimeline)
                            .filter(source.segments()::contains)
                            .findFirst()
                            .orElse(segment)));
            newest = wal.last().timeline();
        }
        Set<CatalogName> others = new HashSet<>(Set.of(new CatalogName.History(system, newest)));
        await(StoredHistory.orNone(source.objects(), system, newest))
                .ancestors()
                .forEach(ancestor -> others.add(new CatalogName.History(system, ancestor.timeline())));
        source.heads()
                .captures(backup.label())
                .forEach(line -> others.add(new CatalogName.Capture(system, line.node(), line.capture())));
        for (WalSegmentName segment : wal) {
            for (ObjectName name : awaitList(
                    source.objects().names(ObjectNames.segment(system, segment).value()))) {
                awaitOptional(source.objects().facts(name).onErrorComplete(Unreadable::isDamagedOrMissing))
                        .flatMap(facts -> CaptureReader.named(system, facts))
                        .ifPresent(others::add);
            }
        }
        return name -> {
            WalSegmentName segment = segment(name, size);
            return segment == null
                    ? others.contains(name instanceof CatalogName.CaptureKeys keys ? keys.files() : name)
                    : wal.contains(segment);
        };
    }

    static @Nullable WalSegmentName segment(CatalogName name, @Nullable WalSegmentSize size) {
        if (name instanceof CatalogName.Rival rival) {
            return WalFileName.parse(rival.file()).flatMap(WalFileName::segment).orElse(null);
        }
        return name instanceof StreamPiece piece && size != null ? piece.segment(size) : name.walSegment();
    }

    /** Names the backups that cannot be copied, and returns whether one of them is damaged. */
    private static boolean namesUnreadable(Pass pass, Inventory source) {
        long before = pass.problems.count();
        for (RootInfo.Backup backup : source.backups()) {
            ObjectName manifest = ObjectNames.manifest(source.system(), backup.label());
            if (backup.state() == RootInfo.State.UNREADABLE) {
                pass.problems.add(manifest, backup.problem());
            } else if (backup.state() == RootInfo.State.UNFINISHED) {
                ObjectStore store = pass.from.store();
                if (await(store.stat(new ProofName.Published(source.system(), backup.label()).objectName())
                                .hasElement())
                        && !await(store.stat(manifest).hasElement())) {
                    pass.problems.add(manifest, "it is missing");
                } else if (!backup.onlyLendsPacks()) {
                    pass.leftOut.add(backup.label(), "it is running or was interrupted");
                }
            }
        }
        return pass.problems.count() > before;
    }

    boolean hasUnreadableBackup() {
        return hasUnreadableBackup;
    }

    /** Whether the target should have this object as it is. */
    boolean has(CatalogName name, Part part) {
        if (Part.of(name) != part || !data.test(name.original())) {
            return false;
        }
        // Without its manifest, these would tell of a backup that runs in the target, or was lost there.
        if (name instanceof CatalogName.Intent intent) {
            return packs.hasManifest(intent.label());
        }
        return !(name instanceof ProofName.Published done) || packs.hasManifest(done.label());
    }
}
