package io.tidemark.pipeline.repository.catalog.segments;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.ObjectName;
import reactor.core.publisher.Flux;

/** What a repository has of a segment that is not archived, from the segment's first byte on: streamed pieces, or a {@code .partial} file. */
public sealed interface Beginning permits StreamedSegments.Cover, PartialSegments.Cut {
    WalSegmentName segment();

    WalSegmentSize size();

    /** Returns the position up to which it has the WAL. */
    Lsn end();

    /** Returns the object that holds its last WAL. It must not be empty. */
    ObjectName object();

    /** Emits a whole segment, given: the WAL, and zeros after it. */
    Flux<ByteBuf> content(SealedObjects objects);
}
