package io.tidemark.pipeline.check;

import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.archive.request.ArchiveCommandLine;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.health.RecoveryTime;
import io.tidemark.pipeline.check.host.CertificatesProbe;
import io.tidemark.pipeline.check.host.ConfigurationProbe;
import io.tidemark.pipeline.check.host.DataDirectoryProbe;
import io.tidemark.pipeline.check.host.KeyPlaceProbe;
import io.tidemark.pipeline.check.host.KeysProbe;
import io.tidemark.pipeline.check.host.SpaceProbe;
import io.tidemark.pipeline.check.host.TdeCertificatesProbe;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.check.recovery.FailoverProbe;
import io.tidemark.pipeline.check.recovery.LockProbe;
import io.tidemark.pipeline.check.recovery.OldKeysProbe;
import io.tidemark.pipeline.check.recovery.TdeFormatProbe;
import io.tidemark.pipeline.check.recovery.TimelineProbe;
import io.tidemark.pipeline.check.replication.HiddenSettingsProbe;
import io.tidemark.pipeline.check.replication.PromotionProbe;
import io.tidemark.pipeline.check.replication.SlotProbe;
import io.tidemark.pipeline.check.replication.StandbyProbe;
import io.tidemark.pipeline.check.replication.SynchronousProbe;
import io.tidemark.pipeline.check.server.ConnectionProbe;
import io.tidemark.pipeline.check.server.FillingProbe;
import io.tidemark.pipeline.check.server.ReplicationProbe;
import io.tidemark.pipeline.check.server.RoundTripProbe;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.check.server.SettingProbes;
import io.tidemark.pipeline.check.server.TdeProbe;
import io.tidemark.pipeline.check.sheet.SheetOperation;
import io.tidemark.pipeline.check.store.AbsenceProbe;
import io.tidemark.pipeline.check.store.AdmissionProbe;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.check.store.ClosureProbe;
import io.tidemark.pipeline.check.store.KeysetProbe;
import io.tidemark.pipeline.check.store.LifecycleProbe;
import io.tidemark.pipeline.check.store.StoreProbe;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.maintenance.change.Reserve;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.sinks.ObjectStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Checks everything that archiving, backup and restore of one cluster need. To add a probe, write a class and a line here. */
public final class CheckOperation {
    /** The name of the probe for systemd. */
    public static final String UNITS = "systemd";

    /** Two probes end this much before the deadline, so that their reports are not lost. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    private final Site site;
    private final ClusterSettings cluster;
    private final Duration deadline;
    private final Mode mode;

    /**
     * @param deadline time limit for all checks together
     * @param mode whether the check may write, and switch to a new WAL segment
     */
    public CheckOperation(Site site, ClusterSettings cluster, Duration deadline, Mode mode) {
        this.site = site;
        this.cluster = cluster;
        this.deadline = deadline;
        this.mode = mode;
    }

    /**
     * Passes each finding on as soon as it is known, in the order of the probes. If a probe fails, that is a finding too.
     *
     * @param archiveCommand that the server should have
     * @param scheduled checks whether a service on this host takes the cluster's backups
     * @param notifications checks whether a service sends the configured messages
     * @param units checks how systemd starts and stops the server
     */
    public void run(
            ArchiveCommandLine archiveCommand,
            Probe scheduled,
            Probe daemon,
            Probe notifications,
            Probe units,
            Consumer<Finding> findings) {
        if (new FirstBackup(site, cluster).state() == FirstBackup.State.NO_SERVER) {
            findings.accept(Finding.warning(
                            Concern.NO_BACKUP.probe(),
                            "the cluster has no server yet, so there is nothing to back up",
                            "refresh it from its origin, as setup has printed; then run `tidemark backup`")
                    .about(Concern.NO_BACKUP, ""));
        } else {
            probe(archiveCommand, scheduled, daemon, notifications, units, findings);
        }
    }

    /**
     * Returns whether a check of the host includes a cluster. A configuration may also name clusters of other hosts, for example as the origin of
     * a refresh. Their data directory is not here, and nothing is scheduled for them. Blocks.
     */
    public static boolean isOfThisHost(Configuration configuration, ClusterSettings cluster) {
        Predicate<ClusterSettings> isHere = one -> one.dataDirectory() == null
                || !Files.notExists(one.dataDirectory())
                || one.schedule().isSet()
                || one.name().equals(configuration.defaultCluster());
        return isHere.test(cluster)
                || configuration.clusters().values().stream().noneMatch(isHere);
    }

    private void probe(
            ArchiveCommandLine archiveCommand,
            Probe scheduled,
            Probe daemon,
            Probe notifications,
            Probe units,
            Consumer<Finding> findings) {
        List<RepositorySettings> settings = site.configuration().repositories(List.of());
        List<CheckedRepository> repositories =
                settings.stream().map(one -> repository(site, cluster, one)).toList();
        List<ExaminedServer> keyServers = site.keys().examined();
        ServerAccess access =
                new ServerAccess(site.postgres(), () -> site.connection(cluster), site.files(), site.clock());
        CheckRun run = new CheckRun(access.state(), deadline, site.cpu());
        ClusterState state = new ClusterState(cluster, access, run.server(), site.files());

        run.add("configuration", new ConfigurationProbe(site.effective(), cluster, settings));
        run.add(
                "keys",
                about(
                        Verdict.FAIL,
                        Concern.KEY_UNAVAILABLE,
                        "",
                        new KeysProbe(site.configuration().keys(), site.keys(), site.clock())));
        addCertificates(run, keyServers);
        if (cluster.schedule().isSet()) {
            run.add("schedule", scheduled);
        }
        run.add("daemon", daemon);
        run.add(UNITS, units);
        if (site.configuration().notifications().hasReceiver()) {
            run.add("notifications", notifications);
        }
        addServer(run, state, archiveCommand, keyServers);
        addRepositories(run, state, repositories);
        if (cluster.receive().commits() == ReceiveRules.Commits.WAIT) {
            run.add(
                    SynchronousProbe.NAME,
                    new SynchronousProbe(
                            access, state.server(), cluster.receive().slot(), repositories, mode));
        } else {
            run.add(
                    SynchronousProbe.NAME,
                    new StandbyProbe(access, state.server(), cluster.receive().slot()));
        }
        Mono<Instant> changed = Mono.fromCallable(() -> ConfigurationProbe.changed(site.effective()));
        run.add(
                RoundTripProbe.NAME,
                new RoundTripProbe(
                        access,
                        state.server(),
                        repositories,
                        state.waiting(),
                        changed,
                        mode,
                        patience(),
                        site.clock(),
                        site.random(),
                        site.cpu()));
        awaitEach(run.findings().filter(finding -> !finding.isSilencedBy(cluster.check())), findings);
    }

    private static Probe about(Verdict verdict, Concern concern, String subject, Probe probe) {
        return report -> probe.examine(report.about(verdict, concern, subject));
    }

    private Duration patience() {
        Duration left = deadline.minus(MARGIN);
        return left.compareTo(MARGIN) > 0 ? left : Duration.ofNanos(deadline.toNanos() / 2);
    }

    private void addCertificates(CheckRun run, List<ExaminedServer> keyServers) {
        run.add("certificates", new CertificatesProbe(keyServers, site.clock()));
        run.add("certificates", new TdeCertificatesProbe(site.tdeCertificates(cluster), site.clock()));
    }

    private void addServer(
            CheckRun run, ClusterState state, ArchiveCommandLine archiveCommand, List<ExaminedServer> keyServers) {
        Mono<ServerState> server = state.server();
        run.add(ConnectionProbe.NAME, new ConnectionProbe(cluster, server));
        SettingProbes.all(archiveCommand)
                .forEach((name, judge) -> run.add(
                        name,
                        report -> report.withServer(
                                server, known -> judge.apply(name, known).forEach(report::add))));

        run.add(TdeProbe.NAME, new TdeProbe(state.access(), server));
        run.add(ReplicationProbe.NAME, new ReplicationProbe(state.access(), server));
        run.add(SlotProbe.NAME, new SlotProbe(state.access(), server, cluster.receive()));
        run.add(HiddenSettingsProbe.NAME, new HiddenSettingsProbe(state.access(), server));
        PrincipalKeys principals = site.principalKeys(StandIns.of(cluster.tde().providers()), cluster.dataDirectory());
        run.add(
                "data directory",
                report -> new DataDirectoryProbe(
                                cluster,
                                server,
                                principals,
                                kmipWithThoseOfPgTde(keyServers),
                                System.getProperty("user.name", "?"),
                                site.clock(),
                                site.files())
                        .examine(report));
        Path dataDirectory = cluster.dataDirectory();
        if (dataDirectory != null) {
            run.add(FillingProbe.NAME, new FillingProbe(state.access(), dataDirectory));
            run.add(
                    PromotionProbe.NAME,
                    new PromotionProbe(
                            site.configuration(),
                            cluster.name(),
                            dataDirectory,
                            WalOperations.ownServer(site, dataDirectory, cluster.connection())));
            run.add(
                    SpaceProbe.NAME,
                    new SpaceProbe(
                            "pg_wal",
                            dataDirectory.resolve("pg_wal"),
                            server.map(known -> new SpaceProbe.Need(
                                    known.number("max_wal_size").orElse(0) << 20, "less than max_wal_size,")),
                            "make room now, but delete no file in pg_wal: PostgreSQL stops when this disk is full"));
        }
    }

    /** The probe itself reports key files that cannot be read. */
    private List<KmipService> kmipWithThoseOfPgTde(List<ExaminedServer> keyServers) {
        List<KmipService> configured = keyServers.stream()
                .filter(KmipService.class::isInstance)
                .map(KmipService.class::cast)
                .toList();
        try {
            return Stream.concat(
                            configured.stream(),
                            site.tdeKeyServers(cluster).stream().map(site::kmip))
                    .toList();
        } catch (TidemarkException unreadable) {
            return configured;
        }
    }

    private void addRepositories(CheckRun run, ClusterState state, List<CheckedRepository> repositories) {
        Mono<LocalSystem> local = state.local().cache();
        Mono<SystemIdentifier> system = local.map(LocalSystem::system);
        run.add("keyset", new KeysetProbe(cluster, site.keysets(cluster), repositories));
        run.add("keys", new KeyPlaceProbe(site, cluster, state.server(), repositories));
        run.add("sheet", report -> repositories.get(0).examine(report, new SheetOperation(site, cluster)::examine));
        run.add("system", new AdmissionProbe(local, repositories));
        run.add(
                "restore",
                new HealthProbe(
                        cluster,
                        local,
                        state.wal(),
                        repositories,
                        new UnstoredAge(site, cluster)::oldest,
                        Mono.delay(patience(), site.cpu()).cache(),
                        site.clock(),
                        new FirstBackup(site, cluster).state(),
                        RecoveryTime.Way.onThisHost(cluster)));
        for (CheckedRepository repository : repositories) {
            run.add(
                    "store",
                    new StoreProbe(
                            repository,
                            mode,
                            "tidemark " + ProductVersion.text(),
                            site.clock(),
                            site.random(),
                            site.cpu()));
            run.add("closure", new ClosureProbe(repository));

            Path directory = cluster.dataDirectory();
            if (directory != null && cluster.tde().state() != TdeSettings.State.OFF) {
                run.add("old keys", new OldKeysProbe(repository, directory, site.principalKeys(cluster, directory)));
                if (repository.equals(repositories.get(0))) {
                    run.add(TdeProbe.NAME, new TdeFormatProbe(repository, directory));
                }
            }
            if (directory != null) {
                run.add("timeline", new TimelineProbe(repository, directory));
            }
            run.add("absence", new AbsenceProbe(system, repository));
            run.add("failover", new FailoverProbe(repository, site.clock()));
            run.add("lifecycle", new LifecycleProbe(repository));
            run.add("object-lock", new LockProbe(repository));
            if (repository.place() instanceof RepositoryPlace.Directory place) {
                run.add(
                        SpaceProbe.NAME,
                        about(
                                Verdict.FAIL,
                                Concern.REPOSITORY_FULL,
                                repository.name(),
                                new SpaceProbe(
                                        repository.toString(),
                                        place.directory().resolve(cluster.name()),
                                        repository
                                                .lastBackupBytes()
                                                .map(bytes ->
                                                        new SpaceProbe.Need(bytes, "less than the last backup's")),
                                        "archiving stops when the disk is full: " + Reserve.MAKE_ROOM)));
            }
        }
    }

    /** Returns a warning for each rule by which a bucket deletes or archives objects, as far as this identity may read them. */
    public static List<Finding> lifecycleWarnings(Site site, ClusterSettings cluster) {
        List<Finding> found = new ArrayList<>();
        site.configuration()
                .repositories(List.of())
                .forEach(one -> new LifecycleProbe(repository(site, cluster, one))
                        .examine(new ProbeReport("lifecycle", found::add)));
        return found.stream()
                .filter(finding -> finding.verdict() == Verdict.WARN)
                .toList();
    }

    private static CheckedRepository repository(Site site, ClusterSettings cluster, RepositorySettings repository) {
        ObjectStore store = site.store(cluster, repository);
        return CheckedRepository.of(
                repository.name(),
                repository.requirement(),
                repository.place(),
                new KeyRoot(repository.name(), repository.requirement(), store),
                site.repositories(cluster).open(repository.name(), repository.requirement(), store));
    }
}
