package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.sinks.ObjectStore;
import reactor.core.publisher.Mono;

/** Gives the object stores of a configuration. */
public interface Stores {
    /**
     * Returns the store of a cluster in one repository. This call does not touch the repository. If the cluster's directory is missing
     * there, each operation on the store fails with that.
     */
    ObjectStore store(ClusterSettings cluster, RepositorySettings repository);

    /**
     * Returns the same store after creating the cluster's directory if it is missing, and after checking that the store can hold a
     * repository. Only for {@code init}.
     */
    Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository);
}
