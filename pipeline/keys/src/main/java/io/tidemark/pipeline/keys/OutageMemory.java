package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import reactor.core.publisher.Mono;

/**
 * Remembers that a server's principal key could not be fetched. A new process archives each segment. If each of them waited for
 * a key server that does not answer, pg_wal would fill. If the memory is lost, only that time is lost, so its methods never
 * fail.
 */
public interface OutageMemory {
    /** How long other processes do not wait. After this time, one process tries the key server again. */
    int COUNTS_SECONDS = 60;

    /** Returns whether a process has waited without success in this time. */
    Mono<Boolean> isAway(SystemIdentifier system, Node node);

    /** Remembers that a process has waited without success. Does nothing if that is known. */
    Mono<Void> wentAway(SystemIdentifier system, Node node);

    /** Forgets the outage, because the key server has answered. */
    Mono<Void> cameBack(SystemIdentifier system, Node node);
}
