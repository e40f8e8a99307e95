package io.tidemark.pipeline.catalog.holdings;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.CatalogName;
import io.tidemark.pipeline.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Gap;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts the objects of one timeline, whose names come in order. Keeps a limited number of gaps. For one use and one thread.
 */
final class TimelineCount {
    private static final int MOST_GAPS = 20;

    private final TimelineId timeline;
    private final @Nullable WalSegmentSize size;
    private final List<ExpiredWal.Range> removed;
    private final List<Gap> gaps = new ArrayList<>();
    private boolean history;
    private @Nullable WalSegmentName first;
    private @Nullable WalSegmentName last;
    private @Nullable WalSegmentName lastPartial;
    private long segments;
    private long broughtBack;
    private long storedBytes;
    private long missing;
    private long partials;
    private long asFound;
    private long again;

    /** @param expired segments that were removed on purpose, which do not count as missing */
    TimelineCount(TimelineId timeline, @Nullable WalSegmentSize size, ExpiredWal expired) {
        this.timeline = timeline;
        this.size = size;
        this.removed = expired.ranges().stream()
                .filter(range -> range.isRemoved() && range.first().timeline().equals(timeline))
                .toList();
    }

    void add(CatalogName name, long sizeBytes) {
        storedBytes += sizeBytes;
        switch (name.kind()) {
            case HISTORY -> history = true;
            case SEGMENT -> whole(((CatalogName.Segment) name).segment());
            case AS_FOUND -> asFound(((CatalogName.AsFound) name).segment());
            case PARTIAL -> {
                partials++;
                lastPartial = ((CatalogName.Partial) name).segment();
            }
            case AGAIN -> {
                again++;
                CatalogName original = ((CatalogName.Again) name).original();
                if (original instanceof CatalogName.Segment segment) {
                    whole(segment.segment());
                } else if (original instanceof CatalogName.AsFound found) {
                    asFound(found.segment());
                }
            }
            case BACKUP_HISTORY -> {}
            case MARKER,
                    GENERATION,
                    RIVAL,
                    STREAM_PIECE,
                    CAPTURE,
                    CAPTURE_KEYS,
                    INTENT,
                    PACK,
                    MANIFEST,
                    TOMBSTONE,
                    TOMBSTONE_DECISION,
                    HOLD,
                    HOLD_CHANGE,
                    TIMELINE_MARK,
                    EXPIRED_WAL,
                    INDEX -> throw new IllegalStateException(name.objectName() + " lies under no timeline");
        }
    }

    private void asFound(WalSegmentName segment) {
        // The decrypted form of the segment, if there is one, came before it and has been counted.
        asFound += segment.equals(last) || segment.equals(lastPartial) ? 0 : 1;
        whole(segment);
    }

    Timeline result() {
        return new Timeline(
                timeline,
                history,
                first,
                last,
                segments,
                storedBytes,
                size == null ? -1 : missing,
                gaps,
                expired(),
                partials,
                asFound,
                again);
    }

    private void whole(WalSegmentName segment) {
        WalSegmentName before = last;
        if (segment.equals(before)) {
            return;
        }
        broughtBack += removed.stream().anyMatch(range -> range.contains(segment)) ? 1 : 0;
        segments++;
        last = segment;
        if (first == null) {
            first = segment;
        }
        if (before != null && size != null && before.fits(size) && segment.fits(size)) {
            between(before.next(size), segment, size);
        }
    }

    /** @param end the first segment after the gap */
    private void between(WalSegmentName start, WalSegmentName end, WalSegmentSize size) {
        WalSegmentName from = start;
        for (ExpiredWal.Range range : removed) {
            if (range.last().compareTo(from) >= 0 && range.first().compareTo(end) < 0) {
                gap(from, range.first(), size);
                from = range.last().next(size);
            }
        }
        gap(from, end, size);
    }

    private void gap(WalSegmentName from, WalSegmentName end, WalSegmentSize size) {
        if (from.compareTo(end) < 0) {
            long lacking = count(from, end, size);
            missing += lacking;
            if (gaps.size() < MOST_GAPS) {
                gaps.add(new Gap(from, end.previous(size), lacking));
            }
        }
    }

    private static long count(WalSegmentName from, WalSegmentName end, WalSegmentSize size) {
        return Long.divideUnsigned(end.start(size).distanceFrom(from.start(size)), size.bytes());
    }

    private long expired() {
        WalSegmentSize known = size;
        return known == null
                ? 0
                : -broughtBack
                        + removed.stream()
                                .mapToLong(range -> count(range.first(), range.last(), known) + 1)
                                .sum();
    }
}
