package io.tidemark.pipeline.repository.catalog.expiry;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The list of WAL that is no longer needed: the content of {@code expired/<n>}. Each new list is complete, and the one with the
 * highest number is valid.
 *
 * @param number from 1
 * @param ranges ascending, without overlaps
 */
public record ExpiredWal(int number, Instant written, List<Range> ranges) {
    /** The list before anything has expired. */
    public static final ExpiredWal NONE = new ExpiredWal(0, Instant.EPOCH, List.of());

    /**
     * Consecutive segments of one timeline.
     *
     * @param until no segment is deleted before this time; null if they are being deleted, or are gone
     */
    public record Range(
            WalSegmentName first,
            WalSegmentName last,
            @Nullable Instant until) {
        public Range {
            if (!first.timeline().equals(last.timeline()) || last.compareTo(first) < 0) {
                throw new IllegalArgumentException("not a range of WAL: " + first + " to " + last);
            }
        }

        public boolean isRemoved() {
            return until == null;
        }

        public boolean contains(WalSegmentName segment) {
            return segment.timeline().equals(first.timeline())
                    && segment.compareTo(first) >= 0
                    && segment.compareTo(last) <= 0;
        }
    }

    public ExpiredWal {
        ranges = List.copyOf(ranges);
        for (int i = 1; i < ranges.size(); i++) {
            if (ranges.get(i).first().compareTo(ranges.get(i - 1).last()) <= 0) {
                throw new IllegalArgumentException("range from " + ranges.get(i).first() + " after one to "
                        + ranges.get(i - 1).last());
            }
        }
    }

    /** Returns the range that contains a segment; null if the segment has not expired. */
    public @Nullable Range rangeOf(WalSegmentName segment) {
        int low = 0;
        int high = ranges.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Range range = ranges.get(middle);
            if (range.contains(segment)) {
                return range;
            }
            if (segment.compareTo(range.first()) < 0) {
                high = middle - 1;
            } else {
                low = middle + 1;
            }
        }
        return null;
    }

    /** Whether a segment was deleted on purpose, or is about to be. */
    public boolean isRemoved(WalSegmentName segment) {
        Range range = rangeOf(segment);
        return range != null && range.isRemoved();
    }

    /** Returns a line of JSON as UTF-8. */
    public byte[] write() {
        return JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("number").value(number);
            out.name("written").value(UtcTime.format(written));
            out.name("ranges").beginArray();
            for (Range range : ranges) {
                out.beginObject();
                out.name("first").value(range.first().toString());
                out.name("last").value(range.last().toString());
                out.name("until").value(range.until() == null ? null : UtcTime.format(range.until()));
                out.endObject();
            }
            out.endArray();
        });
    }

    /** @throws IllegalArgumentException naming the reason */
    public static ExpiredWal read(byte[] content) {
        JsonFields fields = JsonFields.parse("file", ByteBuffer.wrap(content));
        fields.whole("format", 1, 1);
        ExpiredWal expired = new ExpiredWal(
                fields.integer("number", 1, 99_999_999),
                fields.time("written"),
                fields.objects("ranges").stream().map(ExpiredWal::range).toList());
        fields.requireNothingElse();
        return expired;
    }

    private static Range range(JsonFields fields) {
        Range range = new Range(
                fields.parsed("first", WalSegmentName::parse),
                fields.parsed("last", WalSegmentName::parse),
                fields.isNull("until") ? null : fields.time("until"));
        fields.requireNothingElse();
        return range;
    }
}
