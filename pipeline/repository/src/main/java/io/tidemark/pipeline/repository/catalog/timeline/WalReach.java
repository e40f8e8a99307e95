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
 */
public record WalReach(
        WalSegmentName first,
        @Nullable WalSegmentName through,
        long segments,
        long storedBytes,
        List<Gap> gaps,
        @Nullable Lsn streamedEnd) {
    /** More gaps are not named, because nobody would read them all. */
    private static final int MAX_GAPS = 20;

    /** Missing segments in a row. */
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

    /** Follows the path from run to run. */
    public static WalReach along(TimelinePath path, Lsn from, WalSegmentSize size, SegmentRuns wal) {
        WalReach reach = unbroken(path, path.segmentAt(from, size), size, wal);
        List<Gap> gaps = new ArrayList<>();
        WalReach before = reach;
        while (gaps.size() < MAX_GAPS) {
            WalSegmentName missing = path.segmentAt(before.end(size), size);
            Optional<WalSegmentName> next = next(path, missing, size, wal);
            if (next.isEmpty()) {
                // A history file proves that all segments before the beginning of its timeline were written. Streamed
                // pieces prove it for their own segment.
                Lsn written = path.legs().get(path.legs().size() - 1).begin().alignedDown(size.bytes());
                for (WalSegmentName broken : wal.broken()) {
                    if (path.segmentAt(broken.start(size), size).equals(broken) && written.isBefore(broken.end(size))) {
                        written = broken.end(size);
                    }
                }
                if (before.end(size).isBefore(written)) {
                    gaps.add(new Gap(missing, path.segmentAt(written.plus(-1), size)));
                }
                break;
            }
            gaps.add(new Gap(missing, path.segmentAt(next.get().start(size).plus(-1), size)));
            before = unbroken(path, next.get(), size, wal);
        }
        return new WalReach(reach.first, reach.through, reach.segments, reach.storedBytes, gaps, reach.streamedEnd);
    }

    /** Returns the WAL from a segment to the first gap, and does not look for later gaps. */
    static WalReach unbroken(TimelinePath path, WalSegmentName first, WalSegmentSize size, SegmentRuns wal) {
        WalSegmentName through = null;
        long segments = 0;
        long bytes = 0;
        for (WalSegmentName at = first; wal.contains(at); at = path.segmentAt(through.end(size), size)) {
            SegmentRuns.Run run = wal.runOf(at).orElseThrow();
            through = lastRead(path, run.last(), size);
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
                through == null ? null : wal.unfinishedEnd(through).orElse(null));
    }

    /** Returns how far a recovery from a backup gets along a path. */
    public static Lsn unbroken(TimelinePath path, Header backup, SegmentRuns wal) {
        WalSegmentSize size = backup.cluster().segmentSize();
        return unbroken(path, path.segmentAt(backup.redo(), size), size, wal).end(size);
    }

    /**
     * Returns the missing segments on a path: those that are lost, those that have expired between stored ones, and those at the switches.
     *
     * @param stored the first and the last stored segment of each timeline on the path, the oldest first
     * @param searched the parts of {@code stored} that are searched; all switches are searched in any case
     * @param lost the gaps within all timelines that no expiry has made
     */
    public static List<LogSpan> missing(
            TimelinePath path,
            List<LogSpan> stored,
            List<LogSpan> searched,
            List<LogSpan> lost,
            ExpiredWal expired,
            WalSegmentSize size) {
        List<LogSpan> gaps = new ArrayList<>();
        for (LogSpan span : searched) {
            lost.stream().filter(gap -> span.contains(gap.first())).forEach(gaps::add);
            expired.ranges().stream()
                    .filter(range -> range.isRemoved()
                            && span.first().compareTo(range.first()) < 0
                            && range.last().compareTo(span.last()) < 0)
                    .forEach(range -> gaps.add(new LogSpan(range.first(), range.last())));
        }
        for (int i = 1; i < stored.size(); i++) {
            gaps.addAll(between(path, stored.get(i - 1).last(), stored.get(i).first(), size));
        }
        return gaps;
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

    /** Returns the segments that recovery needs between two stored ones on a path, with one span for each timeline. */
    private static List<LogSpan> between(
            TimelinePath path, WalSegmentName before, WalSegmentName after, WalSegmentSize size) {
        // An old timeline's file for the segment of a switch does not replace that of the new timeline.
        Lsn from = path.segmentAt(before.start(size), size).equals(before) ? before.end(size) : before.start(size);
        List<LogSpan> spans = new ArrayList<>();
        while (from.isBefore(after.start(size))) {
            WalSegmentName first = path.segmentAt(from, size);
            WalSegmentName last =
                    lastRead(path, after.withTimeline(first.timeline()).previous(size), size);
            spans.add(new LogSpan(first, last));
            from = last.end(size);
        }
        return spans;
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
