package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.sinks.ObjectName;

/** A piece of streamed WAL, {@code <start LSN>-<end LSN>}; the end is the position after the last byte. */
public record StreamPiece(SystemIdentifier system, TimelineId timeline, Lsn start, Lsn end)
        implements CatalogName.Decision {
    public StreamPiece {
        if (!start.isBefore(end)) {
            throw new IllegalArgumentException("not a piece of a stream: " + start + " to " + end);
        }
    }

    public long bytes() {
        return end.distanceFrom(start);
    }

    public WalSegmentName segment(WalSegmentSize size) {
        return WalSegmentName.of(timeline, start, size);
    }

    @Override
    public Kind kind() {
        return Kind.STREAM_PIECE;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(system + "/stream/" + timeline + "/" + start.hex16() + "-" + end.hex16());
    }
}
