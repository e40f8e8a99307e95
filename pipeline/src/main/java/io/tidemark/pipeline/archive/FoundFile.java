package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.wal.TimelineHistory;
import io.tidemark.sinks.ObjectName;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A file that was found in a repository.
 *
 * @param repository its name in the configuration
 * @param object that holds the file
 * @param plaintext the file's bytes, given; they are proved to be right only when the flux has completed
 * @param history of the file's timeline
 */
record FoundFile(
        String repository, ObjectName object, Supplier<Flux<ByteBuf>> plaintext, Mono<TimelineHistory> history) {}
