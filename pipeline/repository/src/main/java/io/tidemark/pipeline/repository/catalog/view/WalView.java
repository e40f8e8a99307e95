package io.tidemark.pipeline.repository.catalog.view;

import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.LogQuestion;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.recovery.WalTimes;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.stops.ReplayStops;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says which WAL one system has in a repository, and where a recovery can go with it. Reports, expiry and searches ask this class, and
 * the plan of a restore uses its rules. A method waits for the store if the inventory lacks a part that it needs. For one thread.
 *
 * <ol>
 *   <li>{@link #model} has all WAL that is stored in any form, as {@link ReadableWal} adds it up.
 *   <li>{@link #sound} takes away what no recovery gets through: known damage, {@link ReplayStops}, and {@link Branches} that nobody has chosen.
 *   <li>{@link #window} and {@link #gaps} are what is left, and why.
 * </ol>
 */
public final class WalView {

    private final Inventory system;
    private final List<Header> backups;
    private final Map<TimelineId, StoredHistory> histories;
    private final ReplayStops stops;
    private final NewestUnindexed unindexed = new NewestUnindexed();
    private final Map<WalSegmentSize, ArchivedLog> logs = new HashMap<>();
    private final Map<WalSegmentSize, SegmentRuns> readable = new HashMap<>();
    private @Nullable List<Conflict> conflicts;

    /** Reads the history files. A history file that cannot be read counts as missing. */
    public WalView(Inventory system) {
        this(system, new ReplayStops());
    }

    /** @param stops the stops of replay that earlier views have found. This view adds its own */
    public WalView(Inventory system, ReplayStops stops) {
        this.stops = stops;
        this.system = system;
        this.backups = system.backups().stream()
                .filter(RootInfo.Backup::isKept)
                .map(backup -> requireNonNull(backup.header()))
                .toList();
        this.histories = system.readHistories((timeline, why) -> Unreadable.isAboutOneObject(why));
    }

    /** Lists the system once more if its inventory shows a gap: a listing that runs while segments are stored can have a new one without an older one. */
    public WalView withCertainGaps(Repository repository) {
        boolean isWhole =
                system.timelines().stream().allMatch(timeline -> timeline.gaps().isEmpty());
        return isWhole ? this : new WalView(new Inventory(repository, system.system()));
    }

    /** Returns a reader of the archived segments, for a caller that knows their names. It reads neither pieces nor {@code .partial} files. */
    public static StoredSegments archived(SealedObjects objects, SystemIdentifier system) {
        return new StoredSegments(objects, system);
    }

    public Inventory system() {
        return system;
    }

    /** Returns a new model with all WAL that is stored or streamed, also if it is known to be corrupt. */
    public RecoveryModel model(WalSegmentSize size) {
        return model(size, backups);
    }

    /** Does the same with other backups than the kept ones. */
    public RecoveryModel model(WalSegmentSize size, List<Header> others) {
        SegmentRuns wal = readable.computeIfAbsent(size, first -> {
            SegmentRuns listed = system.segments().copy();
            listed.leaveOut(size);
            ReadableWal.addToListed(timelines(listed, size, backups), system);
            return listed;
        });
        return new RecoveryModel(timelines(wal.copy(), size, others), others);
    }

    private Timelines timelines(SegmentRuns wal, WalSegmentSize size, List<Header> some) {
        return new Timelines(histories, wal, some.stream().map(Header::timeline).toList(), size)
                .withAbandoned(system.marks().abandoned());
    }

    /** Returns the first and the last segment of each timeline, the lowest timeline first. Segments between them may be missing. */
    public List<LogSpan> spans(WalSegmentSize size) {
        return ReadableWal.extents(model(size).timelines(), system.streamed());
    }

    /** Returns the log of the system. All who ask this view share what has been read of its index. */
    public ArchivedLog log(WalSegmentSize size) {
        return logs.computeIfAbsent(size, first -> unindexed.log(system, size));
    }

    /** Whether a search through all WAL may ask a segment that is not indexed. All searches of this view share one limit. */
    public boolean mayAsk(WalSegmentName segment) {
        return unindexed.admits(segment);
    }

    /** Looks for the stops of replay on all timelines. It asks those of the segments that the index does not know which pass the test. */
    public void examine(Timelines timelines, Predicate<WalSegmentName> mayAsk) {
        examine(timelines, timelines.wal().spans(timelines.size()), mayAsk);
    }

    void examine(Timelines timelines, List<LogSpan> way, Predicate<WalSegmentName> mayAsk) {
        stops.search(log(timelines.size()), timelines, way, system.normalSegments(), mayAsk);
    }

    /** Does the same for some spans, whose segments are read if necessary. Returns those that may answer another question. */
    public List<SegmentLog> examineAll(Timelines timelines, List<LogSpan> way, LogQuestion also) {
        return stops.searchAll(log(timelines.size()), timelines, way, also);
    }

    long unexamined() {
        return stops.skipped();
    }

    /** Returns what conflicting WAL and the stops that were found so far mean on these timelines. */
    public Branches branches(Timelines timelines) {
        conflicts = conflicts == null ? system.conflicts(system.marks()) : conflicts;
        return new Branches(timelines, conflicts, system, stops.known());
    }

    /** Returns a model without what is corrupt, in doubt, or known to end replay. Only such a model proves that something can be restored. */
    public RecoveryModel sound(RecoveryModel model) {
        return sound(model, system.damage());
    }

    /** Does the same with the damage that the caller knows. */
    public RecoveryModel sound(RecoveryModel model, KnownDamage damage) {
        return branches(model.timelines()).without(model.without(damage));
    }

    /** A part of a path that no recovery gets through. A {@link GapCause#BREAK} lies before its only segment. */
    public record Gap(LogSpan span, GapCause cause) {}

    /** Returns the gaps of a path from a position on, as far as they are known, the oldest first. */
    public List<Gap> gaps(RecoveryModel model, TimelinePath path, Lsn from) {
        WalSegmentSize size = model.timelines().size();
        SortedMap<WalSegmentName, ReplayStops.Stop> known =
                branches(model.timelines()).stops();
        List<Gap> gaps = new ArrayList<>();
        for (LogSpan span :
                WalReach.allGaps(path, from, size, sound(model).timelines().wal())) {
            WalSegmentName at = span.first();
            for (LogSpan lost : WalReach.lost(span, system.expiredWal(), size)) {
                if (at.compareTo(lost.first()) < 0) {
                    gaps.add(new Gap(new LogSpan(at, lost.first().previous(size)), GapCause.EXPIRED));
                }
                ReplayStops.Stop stop = known.get(lost.first());
                gaps.add(new Gap(
                        lost,
                        stop != null
                                ? stop.cause()
                                : system.segments().contains(lost.first()) ? GapCause.DAMAGED : GapCause.MISSING));
                at = lost.last().next(size);
            }
            if (span.contains(at)) {
                gaps.add(new Gap(new LogSpan(at, span.last()), GapCause.EXPIRED));
            }
        }
        return gaps;
    }

    private RecoveryModel model() {
        return model(backups.get(0).cluster().segmentSize());
    }

    /** Returns the period on the way to the latest state. Fails as the store does, and as {@link RecoveryModel#newest} does. */
    public RecoveryWindow window() {
        if (backups.isEmpty()) {
            return WindowSearch.nothing(system, system.segments(), null, null);
        }
        RecoveryModel model = model();
        return new WindowSearch(this, model).along(model.newest());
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
                        .map(path -> new TimelinesInUse.Line(path, new WindowSearch(this, model).along(path)))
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
                newest.timeline(),
                lines,
                parallel,
                system.marks().abandoned(),
                stillWritten,
                parallel.isEmpty() ? search.leftOut(newest) : List.of());
    }

    /** Returns each timeline with its history and the time of its last WAL. What cannot be read counts as unknown. */
    public List<KnownTimeline> knownTimelines() {
        WalSegmentSize size = system.segmentSize();
        SegmentRuns wal = size == null ? system.segments() : streamedAndArchived(size);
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

    /** It reads no {@code .partial} file and changes nothing of this view, so it may run beside {@link #model}. */
    private SegmentRuns streamedAndArchived(WalSegmentSize size) {
        SegmentRuns wal = system.segments().copy();
        wal.leaveOut(size);
        List<TimelineHistory> stored =
                histories.values().stream().map(StoredHistory::history).toList();
        system.streamed().addTo(wal, size, system.normalSegments()::contains, stored, stored);
        return wal;
    }
}
