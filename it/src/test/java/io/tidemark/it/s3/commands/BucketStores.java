package io.tidemark.it.s3.commands;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.runtime.Stores;
import io.tidemark.sinks.ObjectStore;
import java.util.UUID;
import reactor.core.publisher.Mono;

/** The stores of commands whose repositories are in buckets. */
final class BucketStores implements Stores {
    private final BucketConnections buckets;

    BucketStores(BucketConnections buckets) {
        this.buckets = buckets;
    }

    @Override
    public ObjectStore store(ClusterSettings cluster, RepositorySettings repository) {
        return buckets.store(place(repository), cluster.name());
    }

    @Override
    public Mono<ObjectStore> newRoot(ClusterSettings cluster, RepositorySettings repository) {
        return buckets.bare(place(repository), cluster.name())
                .tried(ObjectNames.index("check/" + UUID.randomUUID()), "set s3.single-writer")
                .map(buckets::patient);
    }

    private static RepositoryPlace.Bucket place(RepositorySettings repository) {
        return (RepositoryPlace.Bucket) repository.place();
    }
}
