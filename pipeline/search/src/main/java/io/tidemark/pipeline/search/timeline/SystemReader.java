package io.tidemark.pipeline.search.timeline;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.log.ArchivedLog;
import io.tidemark.pipeline.repository.catalog.log.SegmentLog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.stops.GapCause;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Doubt;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.search.timeline.RecoveryMap.Span;
import io.tidemark.sinks.ObjectMissing;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Builds the {@link Lane}s of one cluster, and replaces positions in the WAL by times. For one use. */
final class SystemReader {
    private static final int AT_ONCE = 4;

    /** Limit for the number of gaps. No archive that is in use comes near it. */
    private static final int MOST_RUNS = 100_000;

    private final Inventory system;
    private final WalSegmentSize size;
    private final ArchivedLog log;
    private final List<Doubt> doubts;
    private final List<Header> backups;
    private final SegmentRuns wal;
    private final Timelines timelines;
    private final RecoveryModel model;
    private final WalView view;
    /** The segments with restore points. */
    private final List<SegmentLog> found;

    private final Map<TimelineId, Fork> forks = new HashMap<>();
    private final Map<LogSpan, RunTimes> times = new HashMap<>();

    /**
     * The period in which a run of WAL was written.
     *
     * @param commit the last commit in it; null if there is none
     */
    private record RunTimes(
            @Nullable Instant from,
            @Nullable Instant until,
            @Nullable Instant commit) {}

    /**
     * @param searched how many of the newest segments are searched for restore points and for the stops of replay
     * @param doubts is given a message for each thing that cannot be found out
     */
    SystemReader(WalView view, WalSegmentSize size, long searched, List<Doubt> doubts) {
        this.view = view;
        this.system = view.system();
        this.size = size;
        this.doubts = doubts;
        this.log = view.log(size);
        RecoveryModel stored = view.model(size);
        this.found = search(stored.without(system.damage()).timelines(), searched);
        this.model = view.sound(stored);
        this.backups = model.backups();
        this.timelines = model.timelines();
        this.wal = timelines.wal();
        system.histories().stream()
                .filter(timeline -> timelines.known(timeline).isEmpty())
                .forEach(timeline -> doubts.add(new Doubt(
                        "where timeline " + timeline + " comes from is not known", "its history file cannot be read")));
        view.branches(timelines)
                .open()
                .forEach(conflict -> doubts.add(new Doubt(
                        "timeline " + conflict.timeline().number()
                                + " was written twice, and is shown only as far as both branches agree",
                        "`tidemark check` says what to do")));
    }

    List<Lane> lanes() {
        // All timelines that have WAL or backups are shown, and their ancestors.
        SortedSet<TimelineId> shown = wal.timelines();
        wal.timelines()
                .forEach(timeline -> history(timeline).ancestors().forEach(ancestor -> shown.add(ancestor.timeline())));
        backups.forEach(backup -> shown.add(backup.timeline()));

        for (TimelineId timeline : shown) {
            parent(timeline)
                    .flatMap(left -> begin(timeline).flatMap(new ForkReader(log, timelines, timeline, left)::fork))
                    .ifPresent(fork -> forks.put(timeline, fork));
        }
        times.putAll(await(Flux.fromIterable(runs())
                .transform(sideBySideInOrder(run -> readTimes(run).map(read -> Map.entry(run, read)), AT_ONCE, 1))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue)));
        log.unreadable().forEach((segment, why) -> doubts.add(new Doubt("what segment " + segment + " says", why)));
        return shown.stream().map(this::lane).toList();
    }

    private List<LogSpan> runs() {
        return wal.timelines().stream()
                .flatMap(timeline -> timelines.runs(timeline).stream())
                .toList();
    }

    private TimelineHistory history(TimelineId timeline) {
        return timelines.known(timeline).map(StoredHistory::history).orElse(TimelineHistory.none(timeline));
    }

    private Optional<TimelineHistory.Ancestor> parent(TimelineId timeline) {
        return timelines.known(timeline).flatMap(StoredHistory::parent);
    }

    /** Returns the segment that contains the beginning of a timeline: its own first segment, or the first segment of a timeline that branched off from it. */
    private Optional<WalSegmentName> begin(TimelineId timeline) {
        return wal.timelines().stream()
                .filter(other ->
                        other.equals(timeline) || history(other).endOf(timeline).isPresent())
                .findFirst()
                .flatMap(wal::extent)
                .map(LogSpan::first);
    }

    /** Finds the segments with restore points, and lets the view find the stops of replay. */
    private List<SegmentLog> search(Timelines stored, long searched) {
        List<LogSpan> runs = stored.wal().spans(size);
        if (runs.size() > MOST_RUNS) {
            throw new IntegrityFailed("an archive whose WAL has more than " + MOST_RUNS + " gaps");
        }
        List<LogSpan> asked = new ArrayList<>();
        long left = searched;
        for (int i = runs.size() - 1; i >= 0 && left > 0; i--) {
            LogSpan run = runs.get(i);
            long count = Math.min(left, run.count(size));
            asked.add(
                    0,
                    new LogSpan(
                            WalSegmentName.of(
                                    run.timeline(), run.last().end(size).plus(-count * size.bytes()), size),
                            run.last()));
            left -= count;
        }
        if (left <= 0) {
            doubts.add(new Doubt(
                    "restore points are shown only for the newest " + searched + " segments of WAL",
                    "`tidemark timeline` shows all"));
        }
        List<SegmentLog> points = view.examineAll(
                stored, asked, facts -> !facts.restorePoints().isEmpty() || facts.isCut(LogFacts.Part.RESTORE_POINTS));
        points.stream()
                .filter(segment -> segment.facts().isCut(LogFacts.Part.RESTORE_POINTS))
                .forEach(segment -> doubts.add(
                        new Doubt("segment " + segment.segment() + " has more restore points than are shown", "")));
        return points;
    }

    private Mono<RunTimes> readTimes(LogSpan run) {
        return Mono.zip(
                        ends(run, LogSpan.Order.OLDEST_FIRST),
                        ends(run, LogSpan.Order.NEWEST_FIRST),
                        (first, last) -> new RunTimes(first.from(), last.to(), last.to()))
                .switchIfEmpty(Mono.zip(
                        archived(run.first()), archived(run.last()), (first, last) -> new RunTimes(first, last, null)))
                .defaultIfEmpty(new RunTimes(null, null, null));
    }

    /** Transactions that ended before the timeline began belong to its parent. */
    private Mono<LogFacts.Ends> ends(LogSpan run, LogSpan.Order order) {
        Lsn own = parent(run.timeline()).map(TimelineHistory.Ancestor::end).orElse(Lsn.INVALID);
        return log.search(
                        List.of(run),
                        order,
                        facts -> facts.ends() != null && !facts.ends().last().isBefore(own))
                .mapNotNull(segment -> segment.facts().ends())
                .next();
    }

    private Mono<Instant> archived(WalSegmentName segment) {
        return log.of(segment)
                .map(SegmentLog::archived)
                .onErrorComplete(
                        why -> why instanceof ObjectMissing || why instanceof KeysFailed || Unreadable.isRefused(why));
    }

    private RunTimes time(LogSpan run) {
        return requireNonNull(times.get(run));
    }

    private Lane lane(TimelineId timeline) {
        List<LogSpan> runs = timelines.runs(timeline);
        Fork fork = forks.get(timeline);
        // WAL that two timelines share is in the segments of both. Its restore points belong to the earlier one.
        TreeMap<Lsn, RecoveryMap.RestorePoint> points = new TreeMap<>();
        found.forEach(segment -> segment.facts().restorePoints().stream()
                .filter(point -> history(segment.segment().timeline())
                        .ownerOf(point.lsn())
                        .equals(timeline))
                .forEach(point -> points.put(
                        point.lsn(), new RecoveryMap.RestorePoint(point.time(), point.lsn(), point.name()))));
        return new Lane(
                system.system(),
                timeline,
                fork,
                fork != null
                        ? fork.promoted()
                        : runs.isEmpty() ? null : time(runs.get(0)).from(),
                runs.stream()
                        .map(run -> time(run).commit())
                        .filter(Objects::nonNull)
                        .max(Comparator.naturalOrder())
                        .orElse(null),
                spans(timeline, runs),
                gaps(timeline, runs),
                RecoveryMapReader.backups(system, timeline, view.branches(timelines)::disputes),
                List.copyOf(points.values()),
                List.of());
    }

    private List<Span> spans(TimelineId timeline, List<LogSpan> runs) {
        List<Span> all = new ArrayList<>();
        runs.forEach(run -> span(timeline, timelines.endOf(run), timelines.endOf(run), end(run))
                .ifPresent(all::add));
        // The end of a timeline may exist only in the first segment of the next one, which PostgreSQL begins with a
        // copy of the shared part.
        forks.values().stream()
                .filter(fork -> fork.parent().equals(timeline))
                .forEach(fork -> span(timeline, fork.lsn(), fork.lsn().alignedDown(size.bytes()), fork.left())
                        .ifPresent(all::add));
        all.sort(Comparator.comparing(Span::from));
        List<Span> joined = new ArrayList<>();
        for (Span span : all) {
            Span before = joined.isEmpty() ? null : joined.get(joined.size() - 1);
            if (before == null || !before.contains(span.from())) {
                joined.add(span);
            } else if (span.until().isAfter(before.until())) {
                joined.set(joined.size() - 1, new Span(before.from(), span.until()));
            }
        }
        return joined;
    }

    /** Returns the period that ends at a position. It begins with a backup, or with the timeline itself if replay comes from an ancestor. */
    private Optional<Span> span(TimelineId timeline, Lsn position, Lsn needed, @Nullable Instant until) {
        Optional<Instant> promoted = Optional.ofNullable(forks.get(timeline)).map(Fork::promoted);
        return model.firstReaching(timeline, position, needed)
                .flatMap(backup -> backup.timeline().equals(timeline)
                        ? Optional.of(backup.stop().time())
                        : promoted)
                .map(from -> new Span(from, until == null || until.isBefore(from) ? from : until));
    }

    /** Returns the last commit of a run, or a restore point after it. */
    private @Nullable Instant end(LogSpan run) {
        return Stream.concat(
                        Stream.ofNullable(time(run).until()),
                        found.stream()
                                .filter(segment -> run.contains(segment.segment()))
                                .flatMap(segment -> segment.facts().restorePoints().stream())
                                .map(LogFacts.RestorePoint::time))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    /** Returns the gaps between the runs of a timeline, without the WAL that has expired. */
    private List<RecoveryMap.Gap> gaps(TimelineId timeline, List<LogSpan> runs) {
        if (runs.size() < 2) {
            return List.of();
        }
        Deque<WalView.Gap> lost = new ArrayDeque<>(view.gaps(
                view.model(size),
                TimelinePath.of(TimelineHistory.none(timeline)),
                runs.get(0).first().start(size)));
        lost.removeIf(gap -> gap.cause() == GapCause.EXPIRED);
        List<RecoveryMap.Gap> gaps = new ArrayList<>();
        for (int i = 1; i < runs.size(); i++) {
            List<WalView.Gap> between = new ArrayList<>();
            while (!lost.isEmpty()
                    && lost.peek().span().first().compareTo(runs.get(i).first()) <= 0) {
                between.add(lost.pop());
            }
            Instant from = time(runs.get(i - 1)).until();
            Instant until = time(runs.get(i)).from();
            if (!between.isEmpty() && from != null && until != null) {
                gaps.add(new RecoveryMap.Gap(
                        from,
                        until.isBefore(from) ? from : until,
                        between.get(0).span().first(),
                        between.get(between.size() - 1).span().last(),
                        between.stream()
                                .mapToLong(gap -> gap.span().count(size))
                                .sum(),
                        between.get(0).cause()));
            }
        }
        return gaps;
    }
}
