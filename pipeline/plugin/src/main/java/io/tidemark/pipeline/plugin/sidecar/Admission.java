package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.init.Owners;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Makes the repositories of a new Cluster, and lets only their own Cluster write into them. The methods block. */
final class Admission {
    /** The operator keeps this file in the data directory until a new Cluster has archived for the first time. */
    private static final String NEVER_ARCHIVED = ".check-empty-wal-archive";

    /** An optional repository must not hold up archiving. */
    private static final Duration FOR_AN_OPTIONAL_ONE = Duration.ofSeconds(10);

    private final Path data;

    /** A new configuration may name other repositories. */
    private volatile @Nullable Site passed;

    Admission(Path data) {
        this.data = data;
    }

    /** For a Cluster that is gone. Makes nothing, and only keeps out of another namespace's repositories. */
    void requireNamespace(Site site) {
        if (!hasPassed(site)) {
            new InitOperation(site, Instance.cluster(site)).requireOwnRoots();
        }
    }

    private boolean hasPassed(Site site) {
        return site.equals(passed);
    }

    /** The first backup and the first segment may come at the same time, and only one of them can make a repository. */
    synchronized void require(Site site, ClusterObject object) {
        object.requireDestination();
        if (hasPassed(site)) {
            return;
        }
        ClusterSettings cluster = Instance.cluster(site);
        // Later, a repository that is missing has been lost, and a person must know that.
        InitOperation init = new InitOperation(site, cluster);
        if (Files.exists(data.resolve(NEVER_ARCHIVED)) && !init.isDone()) {
            object.requireKnownParameters();
            init.requirePlaces();
            init.run(
                    InitAdmission.Mode.REFUSE,
                    Initialise.RecoveryKey.REQUIRED,
                    () -> site.keys().create(made -> {}));
        }
        Origin origin = Origin.find(data, data);
        Owners.Owner owner = new Owners.Owner(
                origin.system(),
                origin.postgres(),
                object.namespace(),
                object.json().text("metadata.uid"));
        for (RepositorySettings settings : site.configuration().repositories(List.of())) {
            Mono<Void> admitting = site.archive(cluster, settings)
                    .use(repository -> sequential(() -> admit(site, repository, owner)))
                    .then();
            awaitDone(
                    settings.required()
                            ? admitting
                            : admitting
                                    .timeout(FOR_AN_OPTIONAL_ONE, site.files())
                                    .onErrorComplete(Exception.class));
        }
        passed = site;
    }

    private static Owners admit(Site site, Repository repository, Owners.Owner owner) {
        Owners owners = Owners.of(repository);
        owners.requireOpenTo(owner.namespace(), owner.system());
        if (!owners.known().contains(owner) && owners.isUpgrade(owner)) {
            awaitDone(Systems.admit(
                    repository, owner.system(), site.clock().instant(), ProductVersion.text(), site.cpu()));
        }
        awaitDone(
                Systems.requireAdmitted(repository, owner.system(), owner.postgres())
                        .onErrorMap(
                                IntegrityFailed.class,
                                foreign -> new RefusedForSafety(
                                        String.valueOf(foreign.getMessage()),
                                        "give this Cluster a name of its own there, with the plugin's parameter cluster."
                                                + " Only if those are its own backups from before a major upgrade, run `tidemark init --new-system`")));
        owners.add(owner, site.clock().instant());
        return owners;
    }
}
