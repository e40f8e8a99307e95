package io.tidemark.pipeline.repository.catalog.timeline;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How far WAL goes without a gap, from one position along a path of timelines.
 *
 * @param first the segment in which replay begins
 * @param through the last segment before the first gap; null if {@code first} itself is missing
 * @param segments the number of segments from {@code first} to {@code through}
 * @param storedBytes about how many bytes these segments take in the repository
 * @param gaps the missing segments after {@code through}; empty if neither a later segment nor a history file shows that there were more
 * @param streamedEnd where the WAL ends if only the beginning of {@code through} is stored, in streamed pieces or a {@code .partial} file; otherwise null
 * @param inheritedEnd the branch point, if the last timeline has no WAL yet and recovery goes on in its parent's segment up to there; otherwise null
 */
public record WalReach(
        WalSegmentName first,
        @Nullable WalSegmentName through,
        long segments,
        long storedBytes,
        List<Gap> gaps,
        @Nullable Lsn streamedEnd,
        @Nullable Lsn inheritedEnd) {
    /** More gaps are not named, because nobody would read them all. */
    private static final int MAX_GAPS = 20;

    /** Missing segments in a row, or one segment that does not continue the one before it. */
    public record Gap(WalSegmentName first, WalSegmentName last) {
        @Override
        public String toString() {
            return first.equals(last) ? first.toString() : first + " to " + last;
        }
    }

    public WalReach {
        gaps = List.copyOf(gaps);
    }

    /** Returns the end of the last segment before the first gap, or the beginning of {@code first} if that one is missing. */
    public Lsn end(WalSegmentSize size) {
        return through == null ? first.start(size) : through.end(size);
    }

    /** Does the same, but returns where the WAL really ends if the last segment is unfinished. */
    public Lsn lastPosition(WalSegmentSize size) {
        return streamedEnd == null ? end(size) : streamedEnd;
    }

    /** Whether the WAL reaches the last segment of a standby's backup, and the backup itself has more of that segment. */
    public boolean endsInOwnSegmentOf(Header backup) {
        return backup.ownWal() != null
                && (streamedEnd == null
                        ? end(backup.cluster().segmentSize()).equals(backup.archivedUntil())
                        : !streamedEnd.isBefore(backup.archivedUntil())
                                && streamedEnd.isBefore(backup.stop().lsn()));
    }

    /** Whether the last WAL of a backup is in the parent's segment, as after a restore to the end of that backup. */
    public boolean inheritsEndOf(Header backup) {
        return inheritedEnd != null && !inheritedEnd.isBefore(backup.stop().lsn());
    }

    /** Follows the path from run to run. */
    public static WalReach along(TimelinePath path, Lsn from, WalSegmentSize size, SegmentRuns wal) {
        WalReach reach = unbroken(path, path.segmentAt(from, size), size, wal);
        List<Gap> gaps = reach.gapsAfter(path, size, wal, MAX_GAPS);
        Lsn branch = path.legs().get(path.legs().size() - 1).begin();
        boolean inherits = gaps.isEmpty()
                && parentsCopy(path, size, wal)
                        .filter(copy -> copy.start(size).equals(reach.end(size)))
                        .filter(copy -> !wal.unfinishedEnd(copy).orElse(branch).isBefore(branch))
                        .isPresent();
        return new WalReach(
                reach.first,
                reach.through,
                reach.segments,
                reach.storedBytes,
                gaps,
                reach.streamedEnd,
                inherits ? branch : null);
    }

    /** See {@link Timelines#parentsCopy}. */
    static Optional<WalSegmentName> parentsCopy(TimelinePath path, WalSegmentSize size, SegmentRuns wal) {
        Lsn branch = path.legs().get(path.legs().size() - 1).begin();
        WalSegmentName first = WalSegmentName.of(path.timeline(), branch, size);
        return path.legs().stream()
                .filter(leg ->
                        !wal.contains(first) && leg.end() != null && leg.end().isAfter(first.start(size)))
                .map(leg -> first.withTimeline(leg.timeline()))
                .filter(wal::contains)
                .reduce((older, newer) -> newer);
    }

    /** Returns all gaps of a path after a position, each with one span for each of its timelines. A break is the segment after it. */
    public static List<LogSpan> allGaps(TimelinePath path, Lsn from, WalSegmentSize size, SegmentRuns wal) {
        List<LogSpan> spans = new ArrayList<>();
        for (Gap gap :
                unbroken(path, path.segmentAt(from, size), size, wal).gapsAfter(path, size, wal, Integer.MAX_VALUE)) {
            for (Lsn at = gap.first.start(size); at.isBefore(gap.last.end(size)); ) {
                WalSegmentName first = path.segmentAt(at, size);
                WalSegmentName last = lastRead(path, gap.last.withTimeline(first.timeline()), size);
                spans.add(new LogSpan(first, last));
                at = last.end(size);
            }
        }
        return spans;
    }

    private List<Gap> gapsAfter(TimelinePath path, WalSegmentSize size, SegmentRuns wal, int most) {
        List<Gap> found = new ArrayList<>();
        WalReach before = this;
        while (found.size() < most) {
            WalSegmentName missing = path.segmentAt(before.end(size), size);
            WalSegmentName next = next(path, missing, size, wal).orElse(null);
            Lsn end = next == null ? written(path, size, wal) : next.start(size);
            if (missing.equals(next)) {
                found.add(new Gap(missing, missing));
            } else if (before.end(size).isBefore(end)) {
                found.add(new Gap(missing, path.segmentAt(end.plus(-1), size)));
            }
            if (next == null) {
                break;
            }
            before = unbroken(path, next, size, wal);
        }
        return found;
    }

    /** Returns up to where segments were written for certain. A history file proves that for all before the beginning of its timeline. */
    private static Lsn written(TimelinePath path, WalSegmentSize size, SegmentRuns wal) {
        return wal.broken().stream()
                .filter(broken -> path.segmentAt(broken.start(size), size).equals(broken))
                .map(broken -> broken.end(size))
                .reduce(
                        path.legs().get(path.legs().size() - 1).begin().alignedDown(size.bytes()),
                        BinaryOperator.maxBy(Lsn::compareTo));
    }

    /** Returns the WAL from a segment to the first gap, and does not look for later gaps. */
    static WalReach unbroken(TimelinePath path, WalSegmentName first, WalSegmentSize size, SegmentRuns wal) {
        WalSegmentName through = null;
        long segments = 0;
        long bytes = 0;
        for (WalSegmentName at = first;
                wal.contains(at) && (through == null || !wal.breaks().contains(at));
                at = path.segmentAt(through.end(size), size)) {
            SegmentRuns.Run run = wal.runOf(at).orElseThrow();
            WalSegmentName anew = wal.breaks().higher(at);
            through = lastRead(
                    path, anew != null && anew.compareTo(run.last()) <= 0 ? anew.previous(size) : run.last(), size);
            SegmentRuns.Run read = run.part(at, through);
            segments += read.count();
            bytes += read.storedBytes();
        }
        return new WalReach(
                first,
                through,
                segments,
                bytes,
                List.of(),
                through == null ? null : wal.unfinishedEnd(through).orElse(null),
                null);
    }

    /** Returns how far a recovery from a backup gets along a path. */
    public static Lsn unbroken(TimelinePath path, Header backup, SegmentRuns wal) {
        WalSegmentSize size = backup.cluster().segmentSize();
        return unbroken(path, path.segmentAt(backup.redo(), size), size, wal).end(size);
    }

    /** Returns the parts of a gap within one timeline that no expiry has removed on purpose, ascending. */
    public static List<LogSpan> lost(LogSpan gap, ExpiredWal expired, WalSegmentSize size) {
        List<LogSpan> lost = new ArrayList<>();
        WalSegmentName from = gap.first();
        for (ExpiredWal.Range range : expired.ranges()) {
            if (range.isRemoved()
                    && range.last().compareTo(from) >= 0
                    && range.first().compareTo(gap.last()) <= 0) {
                if (from.compareTo(range.first()) < 0) {
                    lost.add(new LogSpan(from, range.first().previous(size)));
                }
                from = range.last().next(size);
            }
        }
        if (from.compareTo(gap.last()) <= 0) {
            lost.add(new LogSpan(from, gap.last()));
        }
        return lost;
    }

    /** Returns this segment, or the last one before the path leaves its timeline. From the segment of a switch on, the newer timeline's file is read. */
    private static WalSegmentName lastRead(TimelinePath path, WalSegmentName last, WalSegmentSize size) {
        Lsn left = path.leg(last.timeline()).map(TimelinePath.Leg::end).orElse(null);
        return left == null
                ? last
                : Collections.min(List.of(
                        last, WalSegmentName.of(last.timeline(), left, size).previous(size)));
    }

    /** Returns the first segment after a missing one that is there and on the path. */
    private static Optional<WalSegmentName> next(
            TimelinePath path, WalSegmentName missing, WalSegmentSize size, SegmentRuns wal) {
        return path.legs().stream()
                .dropWhile(leg -> !leg.timeline().equals(missing.timeline()))
                .map(leg -> leg.timeline().equals(missing.timeline())
                        ? missing
                        : WalSegmentName.of(leg.timeline(), leg.begin(), size))
                .flatMap(from -> wal.from(from).map(LogSpan::first).stream())
                .filter(found -> path.segmentAt(found.start(size), size).equals(found))
                .findFirst();
    }
}
