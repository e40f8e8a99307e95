package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks streamed WAL as it arrives: each page header, each record's link to the one before it, and its CRC when it is complete. Of a server that
 * is newer than this version of Tidemark, only the beginning of each segment is checked.
 */
public final class StreamCheck {
    private final TimelineId timeline;
    private final WalSegmentSize size;
    private final long system;
    private final WalReader reader;
    private Lsn position;

    /** @param first the stream begins with the first byte of this segment */
    public StreamCheck(WalSegmentName first, TimelineHistory history, WalSegmentSize size, long system) {
        this.timeline = first.timeline();
        this.size = size;
        this.system = system;
        this.reader = new WalReader(first, history, new NoTaker());
        this.position = first.start(size);
    }

    /** Takes the next bytes, lent and not consumed, and returns what is wrong with them. After a fault, the check cannot go on. */
    public Optional<String> fault(ByteBuffer wal) {
        Lsn from = position;
        position = from.plus(wal.remaining());
        for (Lsn start = from.plus(size.bytes() - 1L).alignedDown(size.bytes());
                start.isBefore(position);
                start = start.plus(size.bytes())) {
            WalSegmentName segment = WalSegmentName.of(timeline, start, size);
            if (!SegmentCheck.mayBegin(wal.slice().position((int) start.distanceFrom(from)), segment, size, system)) {
                return Optional.of("the page at " + start + " is not the beginning of segment " + segment);
            }
        }
        reader.feed(wal.duplicate());
        return reader.end()
                .filter(end -> end.kind() != WalEnd.Kind.NOT_SUPPORTED)
                .map(WalEnd::why);
    }

    /** Wants nothing of any record. */
    private static final class NoTaker implements RecordTaker {
        @Override
        public Interest reaches(WalPageHeader page, long remaining) {
            return Interest.END;
        }

        @Override
        public Interest begins(WalPageHeader page, Lsn start, ByteBuffer header) {
            return Interest.END;
        }

        @Override
        public void take(ByteBuffer bytes) {}

        @Override
        public @Nullable String ends(Lsn end) {
            return null;
        }

        @Override
        public void forget() {}

        @Override
        public void cut(int length, int xid) {}
    }
}
