package io.tidemark.pipeline.maintenance.init;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.KeysetSpares;
import io.tidemark.pipeline.keys.tde.BackupSpares;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.sinks.StoreException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Creates the root of a cluster in each of its repositories. */
public record InitOperation(Site site, ClusterSettings cluster) {
    /** Refuses an empty directory whose file system is probably not mounted. */
    public void requirePlaces() {
        for (RepositorySettings repository : repositories()) {
            boolean isOnSftp = repository.place() instanceof RepositoryPlace.Sftp;
            if (repository.place() instanceof RepositoryPlace.Directory && !hasKeyset(repository)) {
                awaitDone(Mono.fromRunnable(() -> requirePlace(repository)).subscribeOn(site.files()));
            } else if (isOnSftp
                    && wasUsed(repository)
                    && !await(site.hasMarker(cluster, repository))
                    && !hasKeyset(repository)) {
                throw gone(repository);
            }
        }
    }

    /** Returns whether each repository has been made. */
    public boolean isDone() {
        return repositories().stream().allMatch(one -> await(site.hasMarker(cluster, one)));
    }

    private boolean hasKeyset(RepositorySettings repository) {
        return await(site.ask(cluster, repository, KeysetSpares::hasAnyKeyset));
    }

    private void requirePlace(RepositorySettings repository) {
        if (!(repository.place() instanceof RepositoryPlace.Directory place)
                || Files.exists(place.directory().resolve(cluster.name()).resolve("tidemark.json"))) {
            return;
        }
        MountPoints.ofThisHost().requireMounted(repository.name(), place.directory());
        if (wasUsed(repository)) {
            throw gone(repository);
        }
    }

    private boolean wasUsed(RepositorySettings repository) {
        return site.keys()
                .memory(site.events())
                .hasUsed(site.store(cluster, repository).location());
    }

    private RefusedForSafety gone(RepositorySettings repository) {
        return new RefusedForSafety(
                "this host has used repository \"" + repository.name() + "\" ("
                        + site.store(cluster, repository).location() + ") before, and no repository is there now",
                "is its file system mounted? if the old backups are gone for good, --new-root creates a new repository");
    }

    /** Tells for each repository what {@link #run} would do, in a line for people. */
    public void plan(Consumer<String> lines) {
        for (RepositorySettings repository : repositories()) {
            Mono<Repository> opening = site.open(cluster, repository);
            String text;
            try (Repository opened = await(opening)) {
                text = "is there, keyset generation " + opened.keyring().generation() + ": nothing to make";
            } catch (RuntimeException failure) {
                text = "would be made or completed: " + failure.getMessage();
            }
            lines.accept("repository \"" + repository.name() + "\" ("
                    + repository.place().of(cluster.name()) + ") " + text);
        }
    }

    /** @param prepareKeys runs when the settings of keys and stores have been accepted, and before any key is fetched */
    public InitReport run(InitAdmission.Mode mode, Initialise.RecoveryKey recoveryKey, Runnable prepareKeys) {
        KeysetAccess access = site.keysets(cluster);
        List<InitTarget> targets = repositories().stream()
                .map(repository ->
                        new InitTarget(repository.name(), repository.requirement(), site.newRoot(cluster, repository)))
                .toList();
        prepareKeys.run();
        requireOwnRoots();
        GenerationMaker maker = new GenerationMaker(site.keys().recipients(), site.clock());
        InitAdmission admission = new InitAdmission(system(), mode, site.clock(), ProductVersion.text(), site.cpu());
        InitReport report = new Initialise(
                        cluster.name(),
                        access,
                        site.repositories(cluster),
                        maker,
                        admission,
                        site.clock(),
                        site.random())
                .run(targets, recoveryKey);
        for (RepositorySettings settings : repositories()) {
            try (Repository repository = await(site.open(cluster, settings))) {
                access.spares(repository.store()).renew(repository, site.clock().instant());
                new BackupSpares(repository, site.events(cluster)).putBack();
            }
        }
        return report;
    }

    /** Fails for a root of another namespace. CloudNativePG sets these two variables in its pods. */
    public void requireOwnRoots() {
        Map<String, String> environment = site.engine().environment();
        String namespace = environment.get("NAMESPACE");
        LocalSystem local = namespace != null && environment.containsKey("CLUSTER_NAME") ? system() : null;
        for (RepositorySettings settings : repositories()) {
            if (namespace != null
                    && local != null
                    && settings.required()
                    && await(site.hasMarker(cluster, settings))
                    && hasKeyset(settings)) {
                try (Repository repository = await(site.open(cluster, settings))) {
                    Owners.of(repository).requireOpenTo(namespace, local.system());
                } catch (KeysFailed | IntegrityFailed unopened) {
                    // What follows mends the keyset, or fails for the same reason.
                }
            }
        }
    }

    /** Returns a warning for each other cluster that lacks one of the repositories. All clusters of a configuration share them. */
    public List<String> othersThatLackOne() {
        List<String> warnings = new ArrayList<>();
        for (ClusterSettings other : site.configuration().clusters().values()) {
            for (RepositorySettings repository :
                    other.name().equals(cluster.name()) ? List.<RepositorySettings>of() : repositories()) {
                String what = "repository \"" + repository.name() + "\"";
                String init = site.hints(other.name())
                        .in(ShownCommand.of("init", "--cluster", other.name()).toString());
                try {
                    if (!await(site.hasMarker(other, repository))) {
                        warnings.add("cluster " + other.name()
                                + (repository.required() ? " cannot archive" : " has no second copy") + " until " + init
                                + " has made its " + what);
                    }
                } catch (StoreException | TidemarkException unknown) {
                    warnings.add("it is not known whether cluster " + other.name() + " has its " + what + ": run "
                            + init + " on its host");
                }
            }
        }
        return warnings;
    }

    /** Returns the system identifier of the data directory; null if none is configured, or initdb has not run yet. */
    private @Nullable LocalSystem system() {
        Path directory = cluster.dataDirectory();
        return directory == null
                ? null
                : await(Mono.fromCallable(() -> DataDirectorySystem.read(directory)
                                        .map(system ->
                                                LocalSystem.running(system, DataDirectorySystem.postgres(directory))))
                                .subscribeOn(site.files()))
                        .orElse(null);
    }

    private List<RepositorySettings> repositories() {
        return site.configuration().repositories(List.of());
    }
}
