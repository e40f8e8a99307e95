package io.tidemark.pipeline.repository.catalog;

import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import reactor.core.publisher.Mono;

/**
 * Remembers which captures of pg_tde's key files this host has found durable in which repositories, so that archive-push need
 * not ask again. If the memory is lost, it costs one request. Somebody may have emptied the repository, so it
 * counts for an hour, and only until the next backup on this host. No method ever fails.
 */
public interface CaptureMemory {
    /** Whether the object was found or stored in the repository with this marker. */
    Mono<Boolean> knows(RepositoryMarker root, CatalogName capture);

    /** Remembers that the capture is stored, and forgets earlier captures of the same node. */
    Mono<Void> remember(RepositoryMarker root, CatalogName capture);

    /** Returns a memory that remembers nothing. */
    static CaptureMemory none() {
        return new CaptureMemory() {
            @Override
            public Mono<Boolean> knows(RepositoryMarker root, CatalogName capture) {
                return Mono.just(false);
            }

            @Override
            public Mono<Void> remember(RepositoryMarker root, CatalogName capture) {
                return Mono.empty();
            }
        };
    }
}
