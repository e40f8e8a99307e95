package io.tidemark.pipeline.repository.catalog.spans;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Consecutive segments of one timeline, the first and the last included. */
public record LogSpan(WalSegmentName first, WalSegmentName last) {
    /** A position after all WAL. */
    public static final Lsn END = new Lsn(-1);

    public LogSpan {
        if (!first.timeline().equals(last.timeline()) || last.compareTo(first) < 0) {
            throw new IllegalArgumentException("not a span of segments: " + first + " to " + last);
        }
    }

    public TimelineId timeline() {
        return first.timeline();
    }

    public boolean contains(WalSegmentName segment) {
        return first.compareTo(segment) <= 0 && segment.compareTo(last) <= 0;
    }

    /** Returns the number of segments. */
    public long count(WalSegmentSize size) {
        return Long.divideUnsigned(last.start(size).distanceFrom(first.start(size)), size.bytes()) + 1;
    }

    /** Returns the segments of these spans that hold the log from one position up to another, which is not included. */
    public static List<LogSpan> between(List<LogSpan> spans, Lsn from, Lsn to, WalSegmentSize size) {
        List<LogSpan> parts = new ArrayList<>();
        for (LogSpan span : spans) {
            WalSegmentName first = WalSegmentName.of(span.timeline(), from, size);
            WalSegmentName last = WalSegmentName.of(span.timeline(), to.plus(-1), size);
            if (first.compareTo(span.last) <= 0 && last.compareTo(span.first) >= 0) {
                parts.add(
                        new LogSpan(span.contains(first) ? first : span.first, span.contains(last) ? last : span.last));
            }
        }
        return parts;
    }

    public enum Order {
        OLDEST_FIRST,
        NEWEST_FIRST
    }

    /** Returns the names in the given order. */
    public Stream<WalSegmentName> names(WalSegmentSize size, Order order) {
        return inOrder(count(size), order)
                .mapToObj(i -> WalSegmentName.of(timeline(), first.start(size).plus(i * size.bytes()), size));
    }

    /** Returns the names in these spans, one span after the other, the oldest of each first. */
    public static Stream<WalSegmentName> names(List<LogSpan> spans, WalSegmentSize size) {
        return spans.stream().flatMap(span -> span.names(size, Order.OLDEST_FIRST));
    }

    /** Splits the span at the borders of the repository's directories, each of which holds 4 GiB of WAL. */
    public Stream<LogSpan> runs(WalSegmentSize size, Order order) {
        int lastSegment = size.segmentsPerLogId() - 1;
        return inOrder(Integer.toUnsignedLong(last.log()) - Integer.toUnsignedLong(first.log()) + 1, order)
                .mapToObj(i -> {
                    int log = first.log() + (int) i;
                    return new LogSpan(
                            log == first.log() ? first : new WalSegmentName(timeline(), log, 0),
                            log == last.log() ? last : new WalSegmentName(timeline(), log, lastSegment));
                });
    }

    private static LongStream inOrder(long count, Order order) {
        return LongStream.range(0, count).map(i -> order == Order.OLDEST_FIRST ? i : count - 1 - i);
    }
}
