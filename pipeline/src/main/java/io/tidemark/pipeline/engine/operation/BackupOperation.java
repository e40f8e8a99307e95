package io.tidemark.pipeline.engine.operation;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.BackupParts;
import io.tidemark.pipeline.backup.BackupPlan;
import io.tidemark.pipeline.backup.BackupResult;
import io.tidemark.pipeline.backup.BackupSettings;
import io.tidemark.pipeline.backup.BackupTarget;
import io.tidemark.pipeline.backup.DirectoryBackup;
import io.tidemark.pipeline.backup.OnlineBackup;
import io.tidemark.pipeline.backup.online.OnlineServer;
import io.tidemark.pipeline.backup.tde.TdeAccess;
import io.tidemark.pipeline.catalog.Node;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.Systems;
import io.tidemark.pipeline.catalog.log.IndexKeeper;
import io.tidemark.pipeline.catalog.manifest.BackupKind;
import io.tidemark.pipeline.config.BackupDefaults;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.config.NodeName;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.MemoryBudget;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.repair.LockExtension;
import io.tidemark.pipeline.maintenance.repair.LockReport;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.tde.TdeFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Takes a base backup of one cluster into repositories that are open. */
public final class BackupOperation {
    /** Identifier of a backup that is only planned, and so needs no lock. */
    private static final String UNCLAIMED = "";

    /** How many directories of WAL, of 4 GiB each, one backup adds to the index of the log at most. */
    private static final int MOST_INDEXED = 64;

    private static final Duration INDEX_PATIENCE = Duration.ofSeconds(30);

    private final CommandContext context;
    private final ClusterSettings cluster;
    private final List<Repository> opened;
    private final Path spill;
    private final Wish wish;

    /**
     * The result of a backup.
     *
     * @param expiry what the retention policy has removed afterwards; empty without a policy, and if the backup itself is
     *     damaged
     * @param locks for stores that lock objects: how long the objects are locked that this backup shares with older ones
     */
    public record Finished(BackupResult result, List<Expired> expiry, List<LockReport> locks) {
        /** @throws TidemarkException if the backup is stored, but has a fault that a person has to know of */
        public void requireGood() {
            StoredFaults.requireLocked(result, locks);
            StoredFaults.requireGoodKeys(result);
            StoredFaults.requireGoodBlocks(result);
        }

        public boolean isGood() {
            try {
                requireGood();
                return true;
            } catch (TidemarkException fault) {
                return false;
            }
        }
    }

    /**
     * What the retention policy has removed from one repository after a backup.
     *
     * @param report null if it has failed; the next backup tries again
     * @param failure null if it has not failed
     */
    public record Expired(
            String repository,
            @Nullable ExpiryReport report,
            @Nullable Throwable failure) {}

    /**
     * What a backup should be like.
     *
     * @param kind a full backup, or an incremental one if there is a backup to build on
     * @param slot the time in the schedule for which this backup is taken; null if a person asks for it
     * @param rivals what to do if another backup of the cluster says that it is running
     */
    public record Wish(BackupKind kind, @Nullable String slot, BackupParts.Rivals rivals) {}

    /**
     * @param opened lent; at least one
     * @param spill directory for data that does not fit into memory
     */
    public BackupOperation(
            CommandContext context, ClusterSettings cluster, List<Repository> opened, Path spill, Wish wish) {
        this.context = context;
        this.cluster = cluster;
        this.opened = List.copyOf(opened);
        this.spill = spill;
        this.wish = wish;
    }

    /** @param timeline to back up although the repository holds a later one that has branched off from it; null for none */
    public static OnlineBackup.Request request(BackupDefaults asked, @Nullable TimelineId timeline) {
        Long rate = asked.maxRateBytes();
        return new OnlineBackup.Request(
                asked.checkpoint() == BackupDefaults.Checkpoint.FAST ? CheckpointMode.FAST : CheckpointMode.SPREAD,
                rate == null ? null : (int) (rate >> 10),
                asked.archiveTimeout(),
                timeline,
                asked.reading());
    }

    /** Returns what a backup of the running server would contain, and checks that it may be taken. */
    public Mono<OnlineBackup.Plan> plan(OnlineBackup.Request request) {
        return online(request, Progress.silent(), UNCLAIMED).flatMap(OnlineBackup::plan);
    }

    public Mono<Finished> run(OnlineBackup.Request request, Progress progress) {
        return alone(id -> online(request, progress, id)
                        .flatMap(backup -> backup.run(system -> Flux.fromIterable(opened)
                                .transform(inTurn(repository -> Systems.requireAdmitted(repository.store(), system)))
                                .then())))
                .flatMap(this::finished);
    }

    /**
     * Makes sure that no other process of this user on this host backs the cluster up meanwhile. The repositories tell other
     * hosts.
     */
    private Mono<BackupResult> alone(Function<String, Mono<BackupResult>> work) {
        String uuid = opened.get(0).marker().cluster();
        return Mono.usingWhen(
                Mono.fromCallable(() -> HostLock.take(
                                context.keys().memoryDirectory(),
                                uuid,
                                context.clock().instant(),
                                this::newId))
                        .subscribeOn(context.files()),
                lock -> work.apply(lock.id()),
                lock -> Mono.<Void>fromCallable(() -> {
                    lock.close();
                    return null;
                }));
    }

    private String newId() {
        byte[] id = new byte[16];
        context.random().nextBytes(id);
        return HexFormat.of().formatHex(id);
    }

    private Mono<OnlineBackup> online(OnlineBackup.Request request, Progress progress, String claim) {
        // A service file may have to be read.
        return Mono.fromCallable(() -> new OnlineBackup(
                        parts(progress, claim), this::place, context.postgres(), context.connection(cluster), request))
                .subscribeOn(context.files());
    }

    /** Returns what a backup of a stopped server's directory would contain. */
    public Mono<BackupPlan> plan(Path source) {
        return stopped(source, Progress.silent(), UNCLAIMED).flatMap(backup -> backup.plan(source));
    }

    /** @param source data directory of a server that is stopped, and stays so until the end */
    public Mono<Finished> run(Path source, Progress progress) {
        return DataDirectorySystem.requireAdmitted(source, opened, context.files())
                .then(alone(id -> stopped(source, progress, id).flatMap(backup -> backup.run(source))))
                .flatMap(this::finished);
    }

    private Mono<DirectoryBackup> stopped(Path source, Progress progress, String claim) {
        // The node's name depends on the real path of the directory.
        return Mono.fromCallable(
                        () -> new DirectoryBackup(parts(progress, claim), new Node(context.node(cluster, source))))
                .subscribeOn(context.files());
    }

    private OnlineBackup.Site place(OnlineServer server) {
        Path configured = cluster.dataDirectory();
        Path candidate = configured == null && server.where().startsWith("/")
                ? server.dataDirectory().orElse(null)
                : configured;
        Path directory = candidate != null && server.isAt(candidate) ? candidate : null;
        boolean hasKeys = directory != null && Files.isReadable(directory.resolve(TdeFiles.DIRECTORY));
        return new OnlineBackup.Site(node(server), directory, hasKeys ? directory : null);
    }

    /** The data directory of a server may be on another machine. */
    private Node node(OnlineServer server) {
        Path configured = cluster.dataDirectory();
        boolean local = server.where().startsWith("/");
        if (cluster.node() != null || configured != null || local) {
            Path known = configured == null ? server.dataDirectory().orElse(Path.of("/")) : configured;
            return new Node(context.node(cluster, known));
        }
        Path there = server.dataDirectory()
                .orElseThrow(() -> new UsageError(
                        "the node has no name: " + server.where() + " does not say where its data directory is",
                        "name it: cluster." + cluster.name() + ".node"));
        return new Node(NodeName.of(server.where().replaceFirst(":[0-9]+$", ""), there));
    }

    private BackupParts parts(Progress progress, String claim) {
        return new BackupParts(
                opened.stream()
                        .map(repository ->
                                new BackupTarget(repository.name(), repository.requirement(), repository.objects()))
                        .toList(),
                wish.kind(),
                new BackupParts.Claim(claim, wish.slot(), wish.rivals()),
                opened.get(0).derivations()::pages,
                new TdeAccess(
                        directory -> context.principalKeys(cluster, directory),
                        cluster.tde().internalKeys()),
                settings(),
                context.clock(),
                context.random(),
                context.cpu(),
                context.files(),
                context.events(),
                progress);
    }

    private BackupSettings settings() {
        Configuration configuration = context.configuration();
        return BackupSettings.within(
                MemoryBudget.bytesWithin(configuration.limits()),
                configuration.limits().workers(),
                configuration.compression().level(),
                spill,
                "tidemark " + ProductVersion.text());
    }

    private Mono<Finished> finished(BackupResult result) {
        return expired(result).flatMap(expiry -> locked(result, expiry)).delayUntil(done -> indexed());
    }

    /**
     * Adds the new WAL to the index that answers questions about the log. If this fails or takes too long, the next backup does
     * it.
     */
    private Mono<Void> indexed() {
        return Flux.fromIterable(opened)
                .transform(inTurn(repository -> IndexKeeper.update(repository, MOST_INDEXED), 1))
                .then()
                .timeout(INDEX_PATIENCE, context.cpu())
                .onErrorResume(later -> Mono.empty());
    }

    /**
     * Applies the retention policy. Never fails, since the backup is already stored. After a damaged backup nothing is removed:
     * the one before may be the last good one.
     */
    private Mono<List<Expired>> expired(BackupResult result) {
        ExpireOperation expire = new ExpireOperation(context, cluster);
        boolean sound =
                result.footer().badBlocks() == 0 && result.encryption().faults().isEmpty();
        return !sound
                ? Mono.just(List.of())
                : Flux.fromIterable(opened)
                        .filter(repository -> expire.isSet(repository.name()))
                        .transform(inTurn(
                                repository -> sequential(() -> expire.run(repository, RunMode.APPLY))
                                        .map(report -> new Expired(repository.name(), report, null))
                                        .onErrorResume(why -> Mono.just(new Expired(repository.name(), null, why))),
                                1))
                        .collectList();
    }

    private Mono<Finished> locked(BackupResult result, List<Expired> expiry) {
        return Flux.fromIterable(opened)
                .transform(inTurn(repository -> sequential(() -> LockExtension.run(repository, context.clock())), 1))
                .collectList()
                .map(locks -> new Finished(result, expiry, locks));
    }
}
