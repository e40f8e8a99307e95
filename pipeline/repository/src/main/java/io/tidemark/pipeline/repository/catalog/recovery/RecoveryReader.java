package io.tidemark.pipeline.repository.catalog.recovery;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.damage.BadRecordSearch;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.partial.PartialWal;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the {@link RecoveryModel} of one system from its inventory, and adds the times that only the WAL has. For one thread. */
public final class RecoveryReader {
    private final Inventory system;
    private final List<Header> backups;
    private final Map<TimelineId, StoredHistory> histories;

    private final BadRecordSearch damagedRecords;
    private final NewestUnindexed unindexed = new NewestUnindexed();
    private final Map<WalSegmentSize, ArchivedLog> logs = new HashMap<>();
    private final Map<WalSegmentSize, SegmentRuns> readable = new HashMap<>();

    /** Reads the history files. One that is corrupt counts as missing. */
    public RecoveryReader(Inventory system) {
        this(system, new BadRecordSearch());
    }

    /** @param damagedRecords what the caller knows of them. This reader adds what it finds */
    public RecoveryReader(Inventory system, BadRecordSearch damagedRecords) {
        this.damagedRecords = damagedRecords;
        this.system = system;
        this.backups = system.backups().stream()
                .filter(RootInfo.Backup::isKept)
                .map(backup -> requireNonNull(backup.header()))
                .toList();
        this.histories = system.readHistories((timeline, why) -> Unreadable.isAboutOneObject(why));
    }

    /** Returns a new model with all WAL that is stored or streamed, also if it is known to be corrupt. */
    public RecoveryModel model(WalSegmentSize size) {
        return model(size, backups);
    }

    /** Does the same with other backups than the kept ones. */
    public RecoveryModel model(WalSegmentSize size, List<Header> backups) {
        return new RecoveryModel(timelines(readable(size).copy(), size, backups), backups);
    }

    private Timelines timelines(SegmentRuns wal, WalSegmentSize size, List<Header> backups) {
        return new Timelines(
                        histories, wal, backups.stream().map(Header::timeline).toList(), size)
                .withAbandoned(system.marks().abandoned());
    }

    /** Returns the segments that a recovery can read. The {@code .partial} files among them are read only once. */
    private SegmentRuns readable(WalSegmentSize size) {
        return readable.computeIfAbsent(size, first -> {
            SegmentRuns wal = wal(system, size, histories.values());
            PartialWal.addToListed(timelines(wal, size, backups), system);
            return wal;
        });
    }

    /** Returns the remembered damage, and the damaged records of all timelines. This asks every segment that the index does not know. */
    public KnownDamage allDamage(WalSegmentSize size) {
        SegmentRuns stored = system.normalSegments().copy();
        stored.leaveOut(size);
        return system.recordedDamage()
                .blocking(damagedRecords.along(log(size), stored.spans(size), stored, any -> true));
    }

    /** Returns the log of the system. All who ask this reader share what has been read of its index. */
    public ArchivedLog log(WalSegmentSize size) {
        return logs.computeIfAbsent(size, first -> unindexed.log(system, size));
    }

    /** Whether a search through all WAL may ask a segment that is not indexed. All searches of this reader share one limit. */
    public boolean mayAsk(WalSegmentName segment) {
        return unindexed.admits(segment);
    }

    private RecoveryModel model() {
        return model(backups.get(0).cluster().segmentSize());
    }

    /** Returns a copy of the segments that are stored in any form, or streamed. */
    public static SegmentRuns wal(Inventory system, WalSegmentSize size, Collection<StoredHistory> histories) {
        SegmentRuns wal = system.segments().copy();
        wal.leaveOut(size);
        List<TimelineHistory> stored =
                histories.stream().map(StoredHistory::history).toList();
        system.streamed().addTo(wal, size, system.normalSegments()::contains, stored, stored);
        return wal;
    }

    /** Returns the period on the way to the latest state. Fails as the store does, and as {@link RecoveryModel#newest} does. */
    public RecoveryWindow window() {
        if (backups.isEmpty()) {
            return nothing(system.segments(), null);
        }
        RecoveryModel model = model();
        return window(model, model.newest());
    }

    /** Returns the period along one path. Corrupt backups, corrupt WAL and segments with a damaged record count as missing. */
    private RecoveryWindow window(RecoveryModel model, TimelinePath path) {
        WalSegmentSize size = model.timelines().size();
        List<WalSegmentName> records = withDamagedRecords(model, path);
        KnownDamage damage = system.damage().blocking(records);
        RecoveryModel sound = model.without(damage);
        RecoveryModel.Reach reach = sound.reach(path).orElse(null);
        if (reach == null) {
            return nothing(model.timelines().wal(), size);
        }
        List<Header> ends =
                List.of(reach.leading().get(0), reach.whole().get(reach.whole().size() - 1));
        if (system.whole().anyIncomplete(ends)) {
            // The system knows that now, so the next window begins or ends with another backup.
            return window(model, path);
        }
        WalReach wal = reach.wal();
        WalSegmentName next = path.segmentAt(wal.end(size), size);
        // Damage at the very end of the archive has no later WAL, and is a gap all the same.
        List<WalSegmentName> missing = wal.gaps().isEmpty() && damage.blocks(next)
                ? List.of(next)
                : wal.gaps().stream().map(WalReach.Gap::first).toList();
        // A standby may lag, so the end of its backup does not say which commits the archive has.
        Header base = reach.leading().stream()
                .filter(backup -> !wal.endsInOwnSegmentOf(backup))
                .reduce((earlier, later) -> later)
                .orElse(reach.leading().get(0));
        WalTimes times = new WalTimes(log(size));
        List<LogSpan> way = model.timelines().along(path, base.redo(), wal.end(size));
        Instant stopped = reach.whole().get(reach.whole().size() - 1).stop().time();
        return new RecoveryWindow(
                system.system(),
                reach.whole().size(),
                stopped,
                reach.leading().stream()
                        .map(backup -> backup.stop().time())
                        .min(Comparator.naturalOrder())
                        .orElseThrow(),
                (missing.isEmpty()
                                ? times.lastCommitOfParent(sound.timelines(), path)
                                        .or(() -> times.lastCommitOrRestorePoint(way))
                                : times.lastCommit(way))
                        .filter(base.stop().time()::isBefore)
                        .orElse(base.stop().time()),
                Optional.ofNullable(wal.through())
                        .flatMap(times::ended)
                        .filter(stopped::isBefore)
                        .orElse(stopped),
                missing,
                newestWal(model.timelines().wal()),
                size,
                damage.findings().size(),
                wal,
                damagedRecords.skipped(),
                records,
                damagedRecords.minimal());
    }

    private List<WalSegmentName> withDamagedRecords(RecoveryModel model, TimelinePath path) {
        List<LogSpan> way = backups.stream()
                .filter(path::contains)
                .map(Header::redo)
                .min(Comparator.naturalOrder())
                .map(first -> model.timelines().along(path, first, LogSpan.END))
                .orElse(List.of());
        return damagedRecords.along(log(model.timelines().size()), way, system.normalSegments(), this::mayAsk);
    }

    private RecoveryWindow nothing(SegmentRuns wal, @Nullable WalSegmentSize size) {
        return new RecoveryWindow(
                system.system(),
                0,
                null,
                null,
                null,
                null,
                List.of(),
                newestWal(wal),
                size,
                system.damage().findings().size(),
                null,
                0,
                List.of(),
                damagedRecords.minimal());
    }

    private @Nullable WalSegmentName newestWal(SegmentRuns wal) {
        return wal.timelines().descendingSet().stream()
                .filter(timeline -> !system.marks().abandoned().contains(timeline))
                .findFirst()
                .flatMap(wal::extent)
                .map(LogSpan::last)
                .orElse(null);
    }

    /** Returns the timelines that a restore may end on. Fails as {@link #window()} does. */
    public TimelinesInUse inUse() {
        if (backups.isEmpty() || system.timelines().size() < 2) {
            return TimelinesInUse.NO_CHOICE;
        }
        RecoveryModel model = model();
        TimelinePath newest = model.newest();
        ParallelTimelines search = new ParallelTimelines(system, model, timeline -> Optional.empty());
        List<ParallelTimelines.Parallel> parallel = search.beside(newest);
        List<TimelinesInUse.Line> lines = parallel.isEmpty()
                ? List.of()
                : Stream.concat(
                                Stream.of(newest),
                                parallel.stream().flatMap(one -> model.timelines().path(one.timeline()).stream()))
                        .map(path -> new TimelinesInUse.Line(path, window(model, path)))
                        .toList();
        List<String> stillWritten = new ArrayList<>();
        for (TimelineId timeline : system.marks().abandoned()) {
            search.useAfter(
                            newest,
                            timeline,
                            system.marks().abandonedSince(timeline).orElseThrow())
                    .ifPresent(sign -> stillWritten.add(
                            "timeline " + timeline.number() + " was used after it had been abandoned: " + sign));
        }
        return new TimelinesInUse(
                newest.timeline(), lines, parallel, system.marks().abandoned(), stillWritten);
    }

    /** Returns each timeline with its history and the time of its last WAL. What cannot be read counts as unknown. */
    public List<KnownTimeline> knownTimelines() {
        WalSegmentSize size = system.segmentSize();
        SegmentRuns wal = size == null ? system.segments() : wal(system, size, histories.values());
        SortedSet<TimelineId> all = wal.timelines();
        system.timelines().forEach(timeline -> all.add(timeline.timeline()));
        List<KnownTimeline> known = new ArrayList<>();
        for (TimelineId timeline : all) {
            Optional<StoredHistory> history = Optional.ofNullable(histories.get(timeline));
            LogSpan span = wal.extent(timeline).orElse(null);
            Optional<Instant> written = span == null
                    ? history.map(StoredHistory::begun)
                    : Optional.ofNullable(size)
                            .flatMap(bytes -> new WalTimes(system.objects(), system.system(), bytes).facts(span.last()))
                            .flatMap(WalTimes::written);
            known.add(new KnownTimeline(
                    system.system(),
                    timeline,
                    history.map(StoredHistory::history).orElse(null),
                    written.orElse(null)));
        }
        return known;
    }
}
