package io.tidemark.pipeline.repository.catalog.view;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.LastBranchPoint;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.PartialSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.spans.StreamedWal;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/**
 * Adds the segments that streamed pieces and {@code .partial} files stand for to the WAL that a recovery can read. A {@code .partial} file counts only after it was read, and it is read
 * only if it has the last WAL of a timeline. So the failovers of the past cost no request. One use.
 */
public final class ReadableWal {
    private final Inventory system;
    private final Timelines timelines;
    private final SegmentRuns wal;
    private final WalSegmentSize size;
    private final Predicate<WalSegmentName> isDoubtful;
    private final List<TimelineHistory> histories;
    private final SortedMap<WalSegmentName, RuntimeException> unread = new TreeMap<>();

    /** @param isDoubtful whether a segment is in the WAL only by a name that a partial one may have too */
    private ReadableWal(Inventory system, Timelines timelines, Predicate<WalSegmentName> isDoubtful) {
        this.system = system;
        this.timelines = timelines;
        this.wal = timelines.wal();
        this.size = timelines.size();
        this.isDoubtful = isDoubtful;
        this.histories = new ArrayList<>(timelines.histories());
        Collections.reverse(histories);
    }

    /**
     * Adds the segments, and returns why some could not be read. Those are gaps. But one that lacks only a key of pg_tde counts up to its branch point, as a
     * complete segment counts by its name.
     *
     * @param timelines with all complete segments, because any later one turns an unfinished segment into a gap. Its segments are changed
     * @param stored the history files in the repository. The timelines may know more, from a cluster that a restore replaces
     * @param isNamed whether the user wants a timeline to its own end, although a newer one goes on from there
     */
    public static SortedMap<WalSegmentName, RuntimeException> addTo(
            Timelines timelines, Inventory system, List<TimelineHistory> stored, Predicate<TimelineId> isNamed) {
        return new ReadableWal(system, timelines, any -> false).add(stored, isNamed);
    }

    /** Does the same for the WAL of a listing, in which each segment that pg_tde still encrypts counts as complete. */
    static void addToListed(Timelines timelines, Inventory system) {
        new ReadableWal(system, timelines, system.mayBePartial()::contains).add(timelines.histories(), any -> false);
    }

    /**
     * Returns a span for each timeline with WAL in any form, the lowest timeline first. Segments in it may be missing. A segment that cannot be used
     * is included, so that a search reports it. A streamed one is not if a later timeline has all of its WAL too.
     */
    static List<LogSpan> extents(Timelines readable, StreamedWal streamed) {
        SegmentRuns all = readable.wal().copy();
        WalSegmentSize size = readable.size();
        // An unusable .partial file is one gap, although it stands for a segment of the next timeline too.
        Set<Lsn> unusable = new HashSet<>();
        readable.wal().broken().stream()
                .filter(segment -> unusable.add(segment.start(size)) || readable.hasWal(segment.timeline()))
                .forEach(segment -> all.add(segment, 0));
        readable.wal().unfinished().forEach((segment, end) -> {
            if (streamed.endIn(segment, size).equals(end)
                    && readable.histories().stream()
                            .flatMap(history -> history.endOf(segment.timeline()).stream())
                            .anyMatch(left -> !left.isBefore(end) && left.isBefore(segment.end(size)))) {
                all.remove(segment);
            }
        });
        return all.timelines().stream()
                .flatMap(timeline -> all.extent(timeline).stream())
                .toList();
    }

    private SortedMap<WalSegmentName, RuntimeException> add(
            List<TimelineHistory> stored, Predicate<TimelineId> isNamed) {
        system.streamed().addTo(wal, size, system.normalSegments()::contains, stored, histories);
        SegmentRuns candidates = system.mayBePartial().copy();
        candidates.leaveOut(size);
        for (TimelineHistory history : histories) {
            history.firstSegment(size)
                    .filter(first -> history.ancestors().stream()
                            .anyMatch(one -> candidates.contains(first.withTimeline(one.timeline()))))
                    .filter(first -> !isComplete(first))
                    .ifPresent(first -> add(first, history, any -> true));
        }
        for (TimelineId timeline : candidates.timelines()) {
            WalSegmentName last = candidates.extent(timeline).orElseThrow().last();
            if (!isComplete(last) || isDoubtful.test(last)) {
                addLast(last, isNamed.test(timeline));
            }
        }
        return unread;
    }

    private boolean isComplete(WalSegmentName segment) {
        return wal.contains(segment) && wal.unfinishedEnd(segment).isEmpty();
    }

    private void addLast(WalSegmentName last, boolean isNamed) {
        Optional<LastBranchPoint> branch = LastBranchPoint.of(last.timeline(), histories);
        if (branch.isEmpty()) {
            addWithoutBranchPoint(last, isNamed);
        } else if (!isContinued(last, branch.get())) {
            add(last, TimelineHistory.none(last.timeline()), any -> true);
        } else if (isNamed) {
            // After a switchover, the file has only a checkpoint. A plan need not depend on it then.
            add(last, TimelineHistory.none(last.timeline()), PartialSegments.Cut::mayHaveATarget);
        }
    }

    /** Whether a timeline that is still wanted has a copy of the segment up to the branch point, or had one until it expired. */
    private boolean isContinued(WalSegmentName last, LastBranchPoint branch) {
        return branch.isContinued(
                last,
                timeline -> !timelines.isDeadEnd(timeline),
                copy -> wal.contains(copy) || system.expiredWal().isRemoved(copy));
    }

    /** The file proves a promotion whose history file is missing. Nobody knows which of its commits belong to production, so the user must name the timeline. */
    private void addWithoutBranchPoint(WalSegmentName last, boolean isNamed) {
        if (await(files().hasOnlyPartial(last))) {
            unread.put(last, PartialSegments.withoutBranchPoint(last));
            if (!isNamed) {
                wal.addBroken(last);
            }
        }
    }

    private void add(WalSegmentName segment, TimelineHistory history, Predicate<PartialSegments.Cut> isNeeded) {
        Lsn known = wal.unfinishedEnd(segment).orElse(segment.start(size));
        PartialSegments.Source source = wasCompleted(segment)
                ? null
                : awaitOptional(files().find(segment, Mono.just(history)))
                        .filter(found -> found.branch().isAfter(known))
                        .orElse(null);
        if (source == null) {
            return;
        }
        try {
            PartialSegments.Cut cut = await(files().read(source));
            if (source.isServedBy(cut) && cut.end().isAfter(known) && isNeeded.test(cut)) {
                addUnfinished(segment, cut.end());
            }
        } catch (KeysFailed why) {
            unread.put(segment, why);
            addUnfinished(segment, source.branch());
        } catch (RuntimeException why) {
            if (!Unreadable.isAboutOneObject(why)) {
                throw why;
            }
            unread.put(segment, why);
            wal.addBroken(segment);
        }
    }

    private PartialSegments files() {
        return new PartialSegments(system.objects(), system.system(), size);
    }

    private void addUnfinished(WalSegmentName segment, Lsn end) {
        wal.addUnfinished(segment, end, wal.contains(segment) ? 0 : end.distanceFrom(segment.start(size)));
    }

    /** Whether anything shows that the segment's timeline went on. Then the segment is a gap, which its beginning must not hide. */
    private boolean wasCompleted(WalSegmentName segment) {
        TimelineId timeline = segment.timeline();
        WalSegmentName broken = wal.broken().ceiling(segment);
        return wal.from(segment.next(size)).isPresent()
                || broken != null && broken.timeline().equals(timeline)
                || histories.stream()
                        .flatMap(history -> history.endOf(timeline).stream())
                        .anyMatch(left -> !left.isBefore(segment.end(size)))
                || system.expiredWal().isRemoved(segment)
                || system.completeBackups().stream()
                        .anyMatch(backup -> backup.timeline().equals(timeline)
                                && backup.stop().lsn().isAfter(segment.start(size)));
    }

    /** Whether streamed pieces hold a segment up to a position. */
    public static boolean isStreamed(Inventory system, WalSegmentName segment, Lsn until, WalSegmentSize size) {
        return !system.streamed().endIn(segment, size).isBefore(until);
    }
}
