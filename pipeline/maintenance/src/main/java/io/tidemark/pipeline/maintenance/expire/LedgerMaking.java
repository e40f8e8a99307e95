package io.tidemark.pipeline.maintenance.expire;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal.Range;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes the next list of expired WAL from the last list and the segments that exist, which are passed in the order of their
 * names. A segment that is no longer needed is first listed, then deleted after its grace time; it stays on the list after
 * that. A segment that is needed again leaves the list.
 */
final class LedgerMaking {
    private final ExpiredWal last;
    private final WalSegmentSize size;
    private final GraceClock clock;
    private final @Nullable Instant until;
    private final List<Range> found = new ArrayList<>();
    private final List<WalSegmentName> neededAgain = new ArrayList<>();

    /** @param until before this time, segments found now are not deleted; null for no grace time */
    LedgerMaking(ExpiredWal last, WalSegmentSize size, GraceClock clock, @Nullable Instant until) {
        this.last = last;
        this.size = size;
        this.clock = clock;
        this.until = until;
    }

    void needed(WalSegmentName segment) {
        if (last.isRemoved(segment)) {
            neededAgain.add(segment);
        }
    }

    void unneeded(WalSegmentName segment) {
        Range range = last.rangeOf(segment);
        Instant expires = range == null || until == null ? until : range.until();
        append(found, new Range(segment, segment, isOver(expires) ? null : expires));
    }

    private boolean isOver(@Nullable Instant expires) {
        return expires == null || clock.isOver(expires);
    }

    /** Returns the new list, in ascending order. */
    List<Range> ranges() {
        List<Range> all = new ArrayList<>(found);
        last.ranges().stream().filter(Range::isRemoved).forEach(range -> addWithoutNeeded(all, range));
        all.sort(Comparator.comparing(Range::first).thenComparing(Range::last));
        List<Range> merged = new ArrayList<>();
        all.forEach(range -> append(merged, range));
        return merged;
    }

    private void addWithoutNeeded(List<Range> all, Range range) {
        WalSegmentName from = range.first();
        for (WalSegmentName needed : neededAgain) {
            if (range.contains(needed)) {
                if (needed.compareTo(from) > 0) {
                    all.add(new Range(from, needed.previous(size), null));
                }
                if (needed.equals(range.last())) {
                    return;
                }
                from = needed.next(size);
            }
        }
        all.add(new Range(from, range.last(), null));
    }

    /** Adds the range. It is joined to the last one if both have the same time and there is no gap between them. */
    private void append(List<Range> ranges, Range next) {
        Range before = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
        if (before != null && Objects.equals(before.until(), next.until()) && reaches(before, next.first())) {
            WalSegmentName end = next.last().compareTo(before.last()) > 0 ? next.last() : before.last();
            ranges.set(ranges.size() - 1, new Range(before.first(), end, before.until()));
        } else {
            ranges.add(next);
        }
    }

    private boolean reaches(Range before, WalSegmentName first) {
        return first.timeline().equals(before.last().timeline())
                && first.compareTo(before.last().next(size)) <= 0;
    }
}
