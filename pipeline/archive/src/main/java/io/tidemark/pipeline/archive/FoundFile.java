package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.segments.StoredHistory;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.sinks.ObjectName;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A file that was found in a repository.
 *
 * @param repository its name in the configuration
 * @param object that holds the file
 * @param plaintext the file's bytes, given; they are proved to be right only when the flux has completed
 * @param history of the file's timeline
 * @param writtenEnd where the WAL ends in a segment that was streamed or cut; null for other files
 */
record FoundFile(
        String repository,
        ObjectName object,
        Supplier<Flux<ByteBuf>> plaintext,
        Mono<TimelineHistory> history,
        @Nullable Lsn writtenEnd) {
    /** For a file that is stored as PostgreSQL has archived it. */
    FoundFile(String repository, ObjectName object, Supplier<Flux<ByteBuf>> plaintext, Mono<TimelineHistory> history) {
        this(repository, object, plaintext, history, null);
    }

    /** Returns a segment that is put together from streamed pieces. */
    static FoundFile streamed(Repository repository, SystemIdentifier system, StreamedSegments.Cover cover) {
        return new FoundFile(
                repository.name(),
                cover.last().objectName(),
                () -> new StreamedSegments(repository.objects(), system).content(cover),
                Mono.defer(() -> StoredHistory.orNone(
                        repository.objects(), system, cover.segment().timeline())),
                cover.end());
    }

    /** Returns the same file with another way to its bytes. */
    FoundFile with(Supplier<Flux<ByteBuf>> other) {
        return new FoundFile(repository, object, other, history, writtenEnd);
    }

    /**
     * Returns this segment with zeros from a position on. The object is still read to its end, which proves its bytes.
     *
     * @param start of the segment
     */
    FoundFile endingAt(Lsn start, Lsn end) {
        Supplier<Flux<ByteBuf>> cut = () -> Flux.defer(() -> {
            AtomicLong left = new AtomicLong(end.distanceFrom(start));
            return plaintext.get().map(bytes -> keeping(bytes, left.getAndAdd(-bytes.readableBytes())));
        });
        return new FoundFile(
                repository, object, cut, history, writtenEnd == null || end.isBefore(writtenEnd) ? end : writtenEnd);
    }

    /** @param bytes given, and perhaps shared, so they are not changed */
    private static ByteBuf keeping(ByteBuf bytes, long count) {
        if (count >= bytes.readableBytes()) {
            return bytes;
        }
        byte[] cut = new byte[bytes.readableBytes()];
        bytes.getBytes(bytes.readerIndex(), cut, 0, (int) Math.max(0, count));
        bytes.release();
        return Unpooled.wrappedBuffer(cut);
    }
}
