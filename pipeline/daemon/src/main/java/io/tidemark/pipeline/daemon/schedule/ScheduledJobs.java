package io.tidemark.pipeline.daemon.schedule;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.daemon.Systemd;
import io.tidemark.pipeline.daemon.metrics.HostMetrics;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.FileThreads;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** Runs the scheduled jobs of all clusters of a service: backups, and what else {@link JobKind} lists. */
public final class ScheduledJobs implements HostMetrics.Schedules {
    private static final Duration TICK = Duration.ofSeconds(10);

    /** How long the service on a primary waits, so that one on a standby can start first. */
    private static final Duration FOR_A_STANDBY = Duration.ofMinutes(10);

    /** How long after the start of the service a cluster's jobs wait for its server, which systemd may start later. */
    private static final Duration FOR_THE_SERVER = Duration.ofMinutes(5);

    private final Instant serversExpected;
    private final Map<String, Path> dataDirectories = new ConcurrentHashMap<>();
    private final Engine engine;
    private final Supplier<Standing> standing;
    private final EventLog events;
    private final Map<String, ClusterJobs> schedules = new ConcurrentHashMap<>();

    /** A cluster keeps its log when the configuration changes, but its hints change when a second cluster is added. */
    private final Map<String, ClusterHints> hints = new ConcurrentHashMap<>();

    private final Map<String, JobPause> pauses = new ConcurrentHashMap<>();
    private final Map<String, FirstBackup> firstBackups = new ConcurrentHashMap<>();
    private final JobProcesses jobs;
    private final Disposable looking;

    /**
     * Checks the schedules regularly, until {@link #end}.
     *
     * @param command the launcher and the options of this service
     * @param standing returns what the service knows of its clusters
     */
    public ScheduledJobs(Engine engine, List<String> command, Supplier<Standing> standing, EventLog events) {
        this.standing = standing;
        // Waiting for a child must not take a thread from archiving.
        this.jobs = new JobProcesses(command, new FileThreads("jobs"));
        this.engine = engine;
        this.serversExpected =
                Systemd.listens(System.getenv()) ? engine.clock().instant().plus(FOR_THE_SERVER) : Instant.MIN;
        this.events = events;
        this.looking = engine.files()
                .schedulePeriodically(this::look, TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Changes to another configuration. Blocks to resolve the paths of data directories. */
    public void follow(Site site, EffectiveConfiguration.Text file) {
        Configuration configuration = site.configuration();
        schedules.entrySet().removeIf(entry -> {
            ClusterSettings cluster = configuration.clusters().get(entry.getKey());
            boolean gone = cluster == null || !hasJobs(cluster);
            if (gone) {
                entry.getValue().stop();
            }
            return gone;
        });
        configuration.clusters().values().stream()
                .filter(ScheduledJobs::hasJobs)
                .forEach(cluster -> follow(site, cluster, file));
    }

    private static boolean hasJobs(ClusterSettings cluster) {
        return JobKind.ALL.stream().anyMatch(kind -> kind.timetable(cluster).isPresent());
    }

    private void follow(Site site, ClusterSettings cluster, EffectiveConfiguration.Text file) {
        String name = cluster.name();
        hints.put(name, site.hints(name));
        firstBackups.put(name, new FirstBackup(site, cluster));
        pauses.put(name, JobPause.of(site, cluster));
        EventLog ofCluster = events.ofCluster(name);
        EventLog log = event -> ofCluster.report(event.with(hints.getOrDefault(name, ClusterHints.NONE)));
        Path data = cluster.dataDirectory();
        dataDirectories.compute(name, (any, before) -> data);
        Duration drawn = drawn(
                cluster.schedule().randomDelay(),
                cluster.name() + "/" + (data == null ? "" : site.node(cluster, data)));
        schedules
                .computeIfAbsent(name, any -> new ClusterJobs(JobKind.ALL, engine.clock(), log))
                .follow(
                        cluster,
                        () -> drawn.plus(waits(cluster)),
                        kind -> due -> jobs.run(cluster.name(), new JobMessages.Request(kind, file, due), log));
    }

    /** Returns a delay that is always the same for the same name. */
    static Duration drawn(Duration most, String name) {
        CRC32 digest = new CRC32();
        digest.update(name.getBytes(StandardCharsets.UTF_8));
        return Duration.ofSeconds(digest.getValue() % (most.toSeconds() + 1));
    }

    private static Duration waits(ClusterSettings cluster) {
        boolean first = cluster.schedule().preferred() == ScheduleRules.Preferred.ANY || isStandby(cluster);
        return first ? Duration.ZERO : FOR_A_STANDBY;
    }

    private static boolean isStandby(ClusterSettings cluster) {
        Path data = cluster.dataDirectory();
        return data != null && Files.exists(data.resolve("standby.signal"));
    }

    /** A standby takes none: its backup begins at its last restartpoint, so it may shorten no replay. */
    private void askForExtraBackups() {
        Standing now = standing.get();
        for (Standing.Cluster cluster : now.clusters()) {
            Optional.ofNullable(schedules.get(cluster.name()))
                    .ifPresent(own -> own.askForExtraBackup(
                            ExtraBackups.due(cluster, now.at())
                                    .filter(any -> !isStandby(cluster.settings()))
                                    .orElse(null),
                            Math.max(1, cluster.settings().check().extraPercent())));
        }
    }

    private void look() {
        askForExtraBackups();
        schedules.forEach((name, own) -> {
            own.pauseUntil(requireNonNull(pauses.get(name)).end());
            Path data = dataDirectories.get(name);
            if (!awaitsServer(data) && !isBeingMade(data, requireNonNull(firstBackups.get(name)))) {
                own.look();
            }
        });
    }

    /** A new cluster gets no job until its server lets clients in. If that takes a day, its jobs begin and fail. */
    private static boolean isBeingMade(@Nullable Path data, FirstBackup first) {
        FirstBackup.State state = first.state();
        return state == FirstBackup.State.NO_SERVER
                || (state == FirstBackup.State.AWAITED
                        && data != null
                        && (Files.notExists(data.resolve("postmaster.pid"))
                                || Gate.isClosed(data)
                                || Files.exists(data.resolve("recovery.signal"))));
    }

    private boolean awaitsServer(@Nullable Path data) {
        return data != null
                && engine.clock().instant().isBefore(serversExpected)
                && PostmasterPid.ifReadable(data)
                        .filter(PostmasterPid::hasStarted)
                        .isEmpty();
    }

    /** Starts no more jobs, and returns whether all backups have ended. */
    public boolean finishBackups() {
        looking.dispose();
        return schedules.values().stream().noneMatch(ClusterJobs::takesBackup);
    }

    @Override
    public Standing.@Nullable Schedule of(String cluster) {
        ClusterJobs known = schedules.get(cluster);
        return known == null ? null : known.backups();
    }

    @Override
    public List<Standing.Job> jobs(String cluster) {
        ClusterJobs known = schedules.get(cluster);
        return known == null ? List.of() : known.others();
    }

    /** Starts no more jobs, and cancels the running ones. The result completes when their processes are gone. */
    public Mono<Void> end() {
        looking.dispose();
        schedules.values().forEach(ClusterJobs::stop);
        return jobs.end();
    }
}
