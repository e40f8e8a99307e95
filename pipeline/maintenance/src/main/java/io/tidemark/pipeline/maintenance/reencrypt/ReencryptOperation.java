package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.keys.RepositoryOrigin;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.maintenance.copy.CopyOperation;
import io.tidemark.pipeline.maintenance.init.InitTarget;
import io.tidemark.pipeline.maintenance.init.MountPoints;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.SettingsToSave;
import io.tidemark.sinks.ReadOnlyStore;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Re-encrypts a cluster's repository into the repositories of another configuration. */
public record ReencryptOperation(Site site, ClusterSettings cluster, Site newSite) {
    /**
     * @param otherClusters those that still have their history only in the old repositories, or may have. They still need the old configuration
     *     and the old keys
     * @param withoutNotice why an old repository could not be marked as left
     */
    public record Result(
            @Json.Inline ReencryptionReport report,
            List<String> otherClusters,
            @Message List<String> withoutNotice) {}

    public Result run(ReencryptionRequest request, Progress progress) {
        ReencryptionReport report = copy(request, progress);
        if (request.backup() != null) {
            return new Result(report, List.of(), List.of());
        }
        boolean isFinished = report.state() != ReencryptionReport.State.UNFINISHED
                && report.state() != ReencryptionReport.State.STILL_WRITTEN;
        return new Result(
                report,
                site.configuration().clusters().values().stream()
                        .filter(other -> !other.equals(cluster) && !hasMoved(other))
                        .map(ClusterSettings::name)
                        .toList(),
                isFinished ? leaveNotices() : List.of());
    }

    private boolean hasMoved(ClusterSettings other) {
        ClusterSettings moved = newSite.configuration().clusters().get(other.name());
        try {
            if (site.configuration().repositories(List.of()).stream()
                    .noneMatch(old ->
                            await(site.ask(other, old, store -> store.list("").hasElements())))) {
                return true;
            }
            return moved != null
                    && await(newSite.ask(
                            moved,
                            newSite.configuration().repositories(List.of()).get(0),
                            RepositoryOrigin::isFinished));
        } catch (StoreException | TidemarkException unknown) {
            return false;
        }
    }

    /** The notice has no addresses, because a thief can read it. Returns the failures. */
    private List<String> leaveNotices() {
        List<String> failures = new ArrayList<>();
        for (RepositorySettings settings : site.configuration().repositories(List.of())) {
            try (Repository old = await(site.open(cluster, settings))) {
                if (awaitOptional(LeavingNotice.in(old)).isEmpty()) {
                    new LeavingNotice(
                                    site.clock().instant(),
                                    List.of(),
                                    "its history was re-encrypted, and a newer recovery sheet names the new place")
                            .store(old.objects());
                }
            } catch (StoreException | TidemarkException failure) {
                failures.add("repository \"" + settings.name() + "\": " + SystemWords.of(failure));
            }
        }
        return failures;
    }

    private ExportKeys.Access exportKeys(ClusterSettings newCluster) {
        boolean keeps = cluster.tde().state() != TdeSettings.State.OFF
                && Stream.of(cluster, newCluster)
                        .allMatch(one -> one.tde().internalKeys() == TdeSettings.InternalKeys.KEPT);
        return new ExportKeys.Access(
                keeps ? site.principalKeys(cluster, cluster.dataDirectory()) : null,
                capture -> new Captures(
                        capture.system(),
                        capture.node(),
                        "tidemark " + ProductVersion.text(),
                        new Compress(site.configuration().compression().level(), site.cpu()),
                        CaptureMemory.none(),
                        site.clock()));
    }

    private ReencryptionReport copy(ReencryptionRequest request, Progress progress) {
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
                                    progress,
                                    exportKeys(newCluster)))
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
