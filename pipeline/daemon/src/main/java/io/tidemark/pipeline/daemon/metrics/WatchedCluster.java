package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.check.UnstoredAge;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.sheet.SheetOperation;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * One configured cluster that this process watches.
 *
 * @param inUse finds out which system runs as the cluster, and may block
 * @param changes returns another value after a command of this host has changed a repository, and may block
 * @param keys fails if a key cannot be fetched
 * @param sheet tells whether the last recovery sheet still fits
 * @param unstored looks for commits that none of these repositories has
 * @param firstBackup may block
 */
public record WatchedCluster(
        ClusterSettings settings,
        Supplier<Optional<LocalSystem>> inUse,
        Supplier<Instant> changes,
        Mono<Void> keys,
        Mono<Observation.Reported> sheet,
        Function<List<Observation.Repository>, Mono<Observation.Unstored>> unstored,
        List<Place> places,
        Supplier<FirstBackup.State> firstBackup) {
    public WatchedCluster {
        places = List.copyOf(places);
    }

    String name() {
        return settings.name();
    }

    /** Returns all clusters of a configuration. */
    static List<WatchedCluster> all(Site site) {
        Configuration configuration = site.configuration();
        return configuration.clusters().values().stream()
                .map(cluster -> new WatchedCluster(
                        cluster,
                        () -> Optional.ofNullable(DataDirectorySystem.inUse(site, cluster)),
                        () -> ChangeMark.of(site, cluster).watch(),
                        Mono.defer(() -> new KeyWatch(site, cluster).ask()),
                        sequential(() -> new SheetOperation(site, cluster).standing())
                                .flatMap(Mono::justOrEmpty),
                        seen -> new UnstoredAge(site, cluster).oldest(seen),
                        configuration.repositories(List.of()).stream()
                                .map(repository ->
                                        new Place(site.archive(cluster, repository), directory(cluster, repository)))
                                .toList(),
                        new FirstBackup(site, cluster)::state))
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
