package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.archive.ConfiguredRepository;
import io.tidemark.pipeline.catalog.production.LocalSystem;
import io.tidemark.pipeline.check.recovery.BackupAge;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.DataDirectorySystem;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One configured cluster that this process watches.
 *
 * @param inUse finds out which system runs as the cluster, and may block
 * @param allowedBackupAge how old the newest good backup may be at a given moment
 * @param dataDirectory null if none is configured; then {@code pg_wal} is not watched
 */
public record WatchedCluster(
        String name,
        @Nullable Path dataDirectory,
        Supplier<Optional<LocalSystem>> inUse,
        Function<Instant, Duration> allowedBackupAge,
        List<Place> places) {
    public WatchedCluster {
        places = List.copyOf(places);
    }

    /** Makes a cluster of which only the data directory tells the system. */
    public WatchedCluster(
            String name,
            @Nullable Path dataDirectory,
            Function<Instant, Duration> allowedBackupAge,
            List<Place> places) {
        this(name, dataDirectory, () -> Optional.ofNullable(LocalSystem.in(dataDirectory)), allowedBackupAge, places);
    }

    /** Returns all clusters of a configuration. */
    static List<WatchedCluster> all(CommandContext context) {
        Configuration configuration = context.configuration();
        return configuration.clusters().values().stream()
                .map(cluster -> new WatchedCluster(
                        cluster.name(),
                        cluster.dataDirectory(),
                        () -> Optional.ofNullable(DataDirectorySystem.inUse(context, cluster)),
                        now -> BackupAge.allowed(cluster, now),
                        configuration.repositories(List.of()).stream()
                                .map(repository ->
                                        new Place(context.archive(cluster, repository), directory(cluster, repository)))
                                .toList()))
                .toList();
    }

    private static @Nullable Path directory(ClusterSettings cluster, RepositorySettings repository) {
        return repository.place() instanceof RepositoryPlace.Directory place
                ? place.directory().resolve(cluster.name())
                : null;
    }

    /**
     * One repository.
     *
     * @param repository opened again for each look
     * @param directory the cluster's root; null for a bucket
     */
    public record Place(
            ConfiguredRepository repository, @Nullable Path directory) {}
}
