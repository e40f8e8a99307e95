package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import java.nio.ByteBuffer;

/**
 * Checks whether the WAL of one segment continues in a certain file of the next segment. As in a recovery, the record that
 * crosses the border must be complete, and the first record after it must name the right predecessor. Feed all bytes of the
 * first segment, then those of the second until {@link #isDecided}.
 */
public final class SegmentJoint {
    private final WalReader reader;
    private boolean joined;

    /** @param history of the second segment's timeline */
    public SegmentJoint(WalSegmentName first, WalSegmentSize size, TimelineHistory history) {
        Lsn border = first.end(size);
        this.reader = new WalReader(
                first, history, 0, record -> joined |= !record.start().lsn().isBefore(border));
    }

    /** Takes the next bytes, lent; consumed. */
    public void feed(ByteBuffer bytes) {
        reader.feed(bytes);
    }

    /** Whether further bytes cannot change the result. */
    public boolean isDecided() {
        return joined || reader.end().isPresent();
    }

    /**
     * Says that nothing more comes, and returns whether the WAL continues. If no record begins in the second segment, its pages
     * decide.
     */
    public boolean holds() {
        return joined || reader.finish().kind() == WalEnd.Kind.INPUT;
    }
}
