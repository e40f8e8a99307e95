package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.segments.Beginning;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.sinks.ObjectName;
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
 * @param writtenEnd where the WAL ends in an unfinished segment; null for other files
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

    /** Returns a segment of which the repository has only the beginning. */
    static FoundFile unfinished(
            String repository, SealedObjects objects, SystemIdentifier system, Beginning beginning) {
        return new FoundFile(
                repository,
                beginning.object(),
                () -> beginning.content(objects),
                Mono.defer(() -> StoredHistory.orNone(
                        objects, system, beginning.segment().timeline())),
                beginning.end());
    }

    /** Returns the same file with another way to its bytes. */
    FoundFile with(Supplier<Flux<ByteBuf>> other) {
        return new FoundFile(repository, object, other, history, writtenEnd);
    }
}
