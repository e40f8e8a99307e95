package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.restore.config.ClusterPorts;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.OtherCluster;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.saved.RestoredServer;
import io.tidemark.pipeline.restore.settings.OwnPrincipalKey;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a restore needs if its copy becomes another configured cluster, such as staging. It finds the timeline and the settings, and makes sure that
 * the directory which is replaced is that cluster's. It only reads the origin's repositories. The methods block.
 */
final class Refresh {
    private final Site site;
    private final ClusterSettings origin;
    private final ClusterSettings cluster;
    private final RestoreCaller caller;

    /** Whether the directory is the cluster's, but was not made as a copy. */
    private boolean isOriginal;

    /** The cluster's repositories that have answered, with the systems that they have. */
    private final Map<RepositorySettings, List<SystemIdentifier>> answered = new LinkedHashMap<>();

    Refresh(Site site, String origin, String cluster, RestoreCaller caller) {
        this.site = site;
        this.origin = site.configuration().cluster(origin);
        this.cluster = site.configuration().cluster(cluster);
        this.caller = caller;
        if (origin.equals(cluster)) {
            throw new UsageError(
                    "--become " + cluster + " names the cluster that is restored",
                    "name the origin with --cluster. To bring a cluster back from its own backups, use --in-place");
        }
    }

    /** Returns the request for the copy. Fails if the directory may not be the cluster's. Writes nothing. */
    RestoreRequest of(RestoreRequest asked, RestoreSources fromOrigin) {
        if (asked.destination().old().walFrom() != null) {
            throw new UsageError("--become replays only what the repositories have", "leave --wal-from out");
        }
        Path root = TargetDirectory.resolved(asked.destination().directory());
        requireNobodyElses(List.of(root));
        long own = highestOwn();
        long origins = 1;
        Set<SystemIdentifier> originsSystems = new HashSet<>();
        for (RepositorySettings settings : fromOrigin.repositories()) {
            try (Repository repository = await(fromOrigin.opening(settings))) {
                List<SystemIdentifier> systems = awaitList(Systems.of(repository.store()));
                originsSystems.addAll(systems);
                origins = Math.max(origins, highest(repository, systems));
            } catch (StoreException | TidemarkException away) {
                // The plan reports this, or refuses to go on without this repository.
            }
        }
        try {
            requireOwn(root, originsSystems);
            isOriginal = RenamedCluster.isClusterIn(root) && !WalSource.isCopy(root) && !RefreshSigns.in(root);
            own = Math.max(own, RefreshSigns.highestTimeline(root));
        } catch (IOException e) {
            throw cannotLook(root, e);
        }
        OtherCluster other = new OtherCluster(
                cluster.name(),
                OtherCluster.timelineAfter(origins, own),
                settings(),
                site.hints(cluster.name()).options());
        KeyChoice keys = asked.destination().keys();
        return new RestoreRequest(
                asked.goal(),
                asked.destination()
                        .becoming(other)
                        .withKeys(keys.principalKey() == null ? keys : keys.withNewInternalKeys()),
                asked.command());
    }

    private long highestOwn() {
        long highest = 0;
        for (RepositorySettings settings : site.configuration().repositories(List.of())) {
            try (Repository repository = open(settings)) {
                List<SystemIdentifier> systems = awaitList(Systems.of(repository.store()));
                highest = Math.max(highest, highest(repository, systems));
                answered.put(settings, systems);
            } catch (StoreException | TidemarkException away) {
                String what = "repository \"" + settings.name() + "\" of cluster " + cluster.name()
                        + " cannot be asked which timelines are taken: "
                        + HintedMessage.read(String.valueOf(away.getMessage())).text();
                if (settings.required()) {
                    throw new StoreFailed(
                            what,
                            site.hints(cluster.name())
                                    .in(
                                            "`tidemark check` says more. If the cluster is new, `tidemark init` makes its repository"),
                            away);
                }
                caller.warn(what);
            }
        }
        return highest;
    }

    private Repository open(RepositorySettings settings) {
        return await(site.repositories(cluster)
                .open(settings.name(), settings.requirement(), site.store(cluster, settings)));
    }

    private static long highest(Repository repository, List<SystemIdentifier> systems) {
        return systems.stream()
                .flatMap(system -> awaitList(StoredHistory.timelinesAfter(repository.objects(), system, null)).stream())
                .mapToLong(TimelineId::number)
                .max()
                .orElse(0);
    }

    private List<ServerSetting> settings() {
        List<String> options = site.carriedConfiguration();
        options.addAll(List.of("--cluster", cluster.name()));
        Path launcher = site.launcher().toAbsolutePath();
        List<ServerSetting> settings = new ArrayList<>(List.of(
                new ServerSetting("archive_mode", "on"),
                new ServerSetting("archive_library", ""),
                new ServerSetting(
                        "archive_command", new ArchiveCommandLine(launcher, options, null, cluster.name()).text()),
                new ServerSetting(
                        "restore_command",
                        new RestoreCommandLine(launcher, () -> options)
                                .text(List.of(), new RecoveryRules(null, null, ChosenBranch.none())))));
        ClusterPorts.ofConnection(cluster).ifPresent(port -> settings.add(new ServerSetting("port", port.toString())));
        return settings;
    }

    /** A wrong {@code data-directory} may name a node of the origin, which has the same system identifier as each copy. */
    private void requireOwn(Path root, Set<SystemIdentifier> originsSystems) throws IOException {
        if (!RenamedCluster.isClusterIn(root) || WalSource.isCopy(root)) {
            return;
        }
        LocalSystem local = LocalSystem.in(root);
        if (RestoredServer.archivesAs(root).contains(cluster.name())
                || (local != null
                        && !originsSystems.isEmpty()
                        && !originsSystems.contains(local.system())
                        && answered.values().stream().anyMatch(systems -> systems.contains(local.system())))) {
            return;
        }
        throw new RefusedForSafety(
                "'" + root + "' holds a cluster that may not be " + cluster.name()
                        + ": it is not a restored copy, and its archive_command does not say --cluster "
                        + cluster.name(),
                "check cluster." + cluster.name()
                        + ".data-directory. If it is right, stop that server and move the directory away");
    }

    /** Returns the question that must be answered if the names of the two clusters may be swapped. */
    Optional<Objection> objection(RestorePlan plan) {
        if (!isOriginal) {
            return Optional.empty();
        }
        return Optional.of(
                new Objection(
                        Objection.Kind.NOT_A_COPY,
                        new RefusedForSafety(
                                "'" + plan.directory() + "' holds cluster " + cluster.name()
                                        + ", which no refresh has made, so it may be production. It would get the rows of cluster "
                                        + origin.name(),
                                "--cluster names the origin, and --become the cluster that is replaced. If that is right, add --yes this once")));
    }

    /**
     * Fails if the copy would share a key, a timeline or a directory with the origin, or a port with any cluster.
     */
    void requireApart(RestorePlan plan, ServerSteps start) {
        Destination destination = plan.request().destination();
        if (plan.keys() != null && destination.keys().principalKey() == null) {
            throw new UsageError(
                    "pg_tde encrypts cluster " + origin.name() + ", so " + cluster.name()
                            + " needs a principal key of its own",
                    plan.request()
                            .command()
                            .offer(OwnPrincipalKey.options(
                                    keyFiles(plan).stream().findFirst().orElseGet(TdeFiles::none),
                                    origin,
                                    cluster.name(),
                                    plan.directory())));
        }
        if (plan.keys() != null) {
            requireOtherKeys(plan);
        }
        OtherCluster other = destination.becomes();
        if (other != null && other.timeline().compareTo(plan.draft().path().timeline()) <= 0) {
            throw new RefusedForSafety(
                    "the origin is on timeline "
                            + plan.draft().path().timeline().number()
                            + ", which its repositories did not show a moment ago",
                    "run the restore again");
        }
        List<Path> changed = disksOf(plan.directory());
        plan.places().outside().forEach(place -> changed.add(place.directory()));
        requireNobodyElses(changed);
        ClusterPorts ports = new ClusterPorts(site.configuration());
        ports.requireFree(cluster);
        if (start.startsServer()) {
            start.port(plan).ifPresent(port -> ports.requireFree(cluster, port));
        }
    }

    private static List<TdeFiles> keyFiles(RestorePlan plan) {
        CaptureReader captures =
                new CaptureReader(plan.source().objects(), plan.draft().system().system());
        return awaitList(plan.draft()
                .manifest()
                .takeWhile(line -> !(line instanceof ManifestLine.Entry))
                .ofType(ManifestLine.Capture.class)
                .transform(inTurn(line -> captures.files(line.node(), line.capture()), 1)));
    }

    /** pg_tde finds a key by its name, so the names that the backup has are taken. */
    private void requireOtherKeys(RestorePlan plan) {
        List<String> taken = keyFiles(plan).stream()
                .flatMap(files -> files.headers().values().stream())
                .map(header -> header.info().name())
                .toList();
        for (KeyChoice.Named named : plan.request().destination().keys().named()) {
            if (taken.contains(named.key())) {
                throw new UsageError(
                        "cluster " + origin.name() + " has a principal key named \"" + named.key() + "\", and "
                                + cluster.name() + " needs one of its own",
                        "give --principal-key another name, and add --create-principal-key");
            }
        }
    }

    private void requireNobodyElses(List<Path> changed) {
        for (ClusterSettings other : site.configuration().clusters().values()) {
            Path data = other.dataDirectory();
            if (data == null || other.name().equals(cluster.name())) {
                continue;
            }
            for (Path theirs : disksOf(data)) {
                if (changed.stream().anyMatch(ours -> ours.startsWith(theirs) || theirs.startsWith(ours))) {
                    throw new RefusedForSafety(
                            "--become " + cluster.name() + " would change '" + theirs + "', which belongs to cluster "
                                    + other.name(),
                            "give " + cluster.name()
                                    + " a data-directory of its own, and its tablespaces other places: --tablespace-map OLD=NEW");
                }
            }
        }
    }

    /** Returns a data directory, and the directories that its {@code pg_wal} and its tablespaces link to. */
    private static List<Path> disksOf(Path data) {
        try {
            List<Path> disks = new ArrayList<>(RenamedCluster.linkedFrom(data).values());
            disks.add(Files.exists(data) ? data.toRealPath() : data.normalize());
            return disks;
        } catch (IOException e) {
            throw cannotLook(data, e);
        }
    }

    private static RefusedForSafety cannotLook(Path directory, IOException why) {
        return new RefusedForSafety("cannot look at '" + directory + "': " + SystemWords.of(why), why);
    }

    /** Lets the copy archive where the cluster has had another system, as before an upgrade of the origin. */
    void admit(RestorePlan plan) {
        new FirstBackup(site, cluster).expect();
        SystemIdentifier system = plan.draft().backup().cluster().systemIdentifier();
        answered.forEach((settings, systems) -> {
            if (systems.stream().anyMatch(one -> !one.equals(system))) {
                try (Repository repository = open(settings)) {
                    awaitDone(Systems.admit(
                            repository,
                            system,
                            site.clock().instant(),
                            "tidemark " + ProductVersion.text(),
                            site.cpu()));
                }
            }
        });
    }
}
