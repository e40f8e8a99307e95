package io.tidemark.pipeline.repository.catalog;

import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import reactor.core.publisher.Mono;

/**
 * Remembers which systems this host has found admitted in which repositories, so that archive-push need not list objects to
 * find out again. If the memory is lost, it costs one listing. If it is wrong, a second cluster may write into a repository,
 * but only a cluster that this host has seen there. No method ever fails.
 */
public interface AdmissionMemory {
    /** Whether the system was found admitted in the repository with this marker. */
    Mono<Boolean> knows(RepositoryMarker root, SystemIdentifier system);

    /** Remembers that the system is admitted. */
    Mono<Void> remember(RepositoryMarker root, SystemIdentifier system);
}
