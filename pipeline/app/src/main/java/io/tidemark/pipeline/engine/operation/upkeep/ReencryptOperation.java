package io.tidemark.pipeline.engine.operation.upkeep;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.Site;
import io.tidemark.pipeline.engine.operation.CopyOperation;
import io.tidemark.pipeline.engine.operation.SettingsToSave;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.maintenance.init.InitTarget;
import io.tidemark.pipeline.maintenance.init.MountPoints;
import io.tidemark.pipeline.maintenance.reencrypt.NewRepositories;
import io.tidemark.pipeline.maintenance.reencrypt.Reencryption;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionReport;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionRequest;
import io.tidemark.sinks.ReadOnlyStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/** Re-encrypts a cluster's repository into the repositories of another configuration. */
public record ReencryptOperation(Site site, ClusterSettings cluster, Site newSite) {
    public ReencryptionReport run(ReencryptionRequest request, Progress progress) {
        ClusterSettings newCluster = newSite.configuration().cluster(cluster.name());
        List<RepositorySettings> newPlaces = newSite.configuration().repositories(List.of());
        newPlaces.forEach(this::requireOtherPlace);
        RepositorySettings from = site.configuration()
                .repositories(Optional.ofNullable(request.from()).stream().toList())
                .get(0);
        site.recordNoDamage();
        Map<String, Mono<Repository>> others = new LinkedHashMap<>();
        site.configuration().repositories(List.of()).stream()
                .filter(one -> !one.equals(from))
                .forEach(one -> others.put(one.name(), readOnly(one)));
        try (Repository source = await(readOnly(from));
                NewRepositories target = new NewRepositories(
                        newPlaces.stream()
                                .map(one ->
                                        new InitTarget(one.name(), one.requirement(), newSite.newRoot(newCluster, one)))
                                .toList(),
                        newSite.keysets(newCluster),
                        newSite.repositories(newCluster),
                        new GenerationMaker(newSite.keys().recipients(), site.clock()),
                        site.clock(),
                        site.random())) {
            return new Reencryption(
                            new Reencryption.Source(
                                    source,
                                    GenerationRecord.all(source, site.keysets(cluster), unreadable -> {}),
                                    others),
                            target,
                            request,
                            new Reencryption.Parts(
                                    cluster.name(),
                                    SettingsToSave.ofService(newSite, cluster.name()),
                                    new CopyOperation(newSite, newCluster).copy(),
                                    site.clock(),
                                    site.random(),
                                    site.files(),
                                    progress))
                    .run();
        }
    }

    private Mono<Repository> readOnly(RepositorySettings repository) {
        return site.repositories(cluster)
                .open(
                        repository.name(),
                        repository.requirement(),
                        new ReadOnlyStore(site.store(cluster, repository), "a re-encryption only reads its source"));
    }

    private void requireOtherPlace(RepositorySettings repository) {
        if (site.configuration().repositories(List.of()).stream()
                .anyMatch(old -> old.place().equals(repository.place()))) {
            throw new UsageError(
                    "both configurations name " + repository.place().of(cluster.name()),
                    "give repository \"" + repository.name()
                            + "\" a new directory, bucket or prefix in the new configuration");
        }
        if (repository.place() instanceof RepositoryPlace.Directory place) {
            MountPoints.ofThisHost().requireMounted(repository.name(), place.directory());
        }
    }
}
