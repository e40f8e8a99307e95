package io.tidemark.pipeline.keys;

import static io.tidemark.pipeline.keys.Await.one;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.testing.MemoryStore;
import reactor.core.scheduler.Schedulers;

/** Opens a repository in memory with the production code. */
public final class OpenedRepository {
    private OpenedRepository() {}

    /** Puts the marker and generation 1 into the store, and opens them with the key of cluster 1. */
    public static Repository on(MemoryStore store) {
        TestCluster cluster = TestCluster.initialised(1);
        for (String name : cluster.store.names()) {
            store.plant(name, cluster.store.content(name));
        }
        return one(
                new RepositoryAccess(cluster.access(), Schedulers.immediate()).open("a", Requirement.REQUIRED, store));
    }
}
