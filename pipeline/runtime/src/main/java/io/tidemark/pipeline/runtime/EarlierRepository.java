package io.tidemark.pipeline.runtime;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;

/** A bucket as it was at a time. If it had no repository then, the error says so, and does not advise to make a new one. */
public final class EarlierRepository extends ForwardingStore {

    EarlierRepository(ObjectStore earlier) {
        super(earlier);
    }

    /**
     * Returns the names of the repositories whose earlier state is read.
     *
     * @param chosen the names that the user gave; empty for all buckets
     * @throws UsageError if one of them is not a bucket of S3, or if there is no such bucket
     */
    public static List<String> buckets(Configuration configuration, List<String> chosen) {
        List<String> buckets = new ArrayList<>();
        List<RepositorySettings> others = new ArrayList<>();
        for (RepositorySettings repository : configuration.repositories(chosen)) {
            if (repository.place() instanceof RepositoryPlace.Bucket) {
                buckets.add(repository.name());
            } else {
                others.add(repository);
            }
        }
        if (buckets.isEmpty() || (!chosen.isEmpty() && !others.isEmpty())) {
            throw withoutVersions(others.get(0));
        }
        return List.copyOf(buckets);
    }

    private static UsageError withoutVersions(RepositorySettings repository) {
        return repository.place() instanceof RepositoryPlace.Cloud cloud
                ? new UsageError(
                        "--repository-as-of: repository \"" + repository.name() + "\" is in "
                                + cloud.settings().vendor().service() + ", whose earlier versions Tidemark cannot read",
                        "bring the objects back with the service's soft delete or versioning, and leave out the option")
                : new UsageError(
                        "--repository-as-of: repository \"" + repository.name()
                                + "\" is a directory, which keeps no versions",
                        "the option is for buckets; for a directory, use a snapshot of its file system");
    }

    /** Returns the bucket of a repository. archive-get does not choose with {@link #buckets}, so it may come here with another place. */
    static RepositoryPlace.Bucket bucket(RepositorySettings repository) {
        if (repository.place() instanceof RepositoryPlace.Bucket bucket) {
            return bucket;
        }
        throw new UsageError(
                "--repository-as-of: repository \"" + repository.name()
                        + "\" is not in a bucket of S3, and only there earlier versions can be read",
                "name such a bucket with --repository");
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return !name.equals(ObjectNames.MARKER)
                ? store().get(name)
                : store().get(name)
                        .onErrorMap(
                                ObjectMissing.class,
                                missing -> new StoreFailed(
                                        "no repository in " + location() + ": it had no tidemark.json at that time",
                                        "give a time after init and before the objects were deleted. The bucket must keep versions",
                                        missing));
    }
}
