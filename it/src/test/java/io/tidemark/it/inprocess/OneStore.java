package io.tidemark.it.inprocess;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.runtime.Stores;
import io.tidemark.sinks.ObjectStore;
import reactor.core.publisher.Mono;

/** Gives a command the same store for every cluster and repository. */
public record OneStore(ObjectStore only) implements Stores {
    @Override
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        return only;
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        return Mono.just(only);
    }
}
