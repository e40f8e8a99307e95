package io.tidemark.pipeline.backup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.alongside;
import static io.tidemark.pipeline.base.control.Together.together;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.source.DirectoryBackup;
import io.tidemark.pipeline.backup.source.OnlineBackup;
import io.tidemark.pipeline.backup.tde.TdeAccess;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.Bookkeeping;
import io.tidemark.pipeline.maintenance.expire.ExpireOperation;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.repair.LockExtension;
import io.tidemark.pipeline.maintenance.repair.LockReport;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.pgwal.GivenUpWal;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.runtime.MemoryBudget;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.runtime.cluster.FirstBackup;
import io.tidemark.pipeline.runtime.cluster.SettingsToSave;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.function.Tuple2;

/** Takes a base backup of one cluster into repositories that are open. */
public final class BackupOperation {
    /** Identifier of a backup that is only planned, and so needs no lock. */
    private static final String UNCLAIMED = "";

    private final Site site;
    private final ClusterSettings cluster;
    private final List<Repository> opened;
    private final List<DamageWatch> watches;
    private final List<RoomForWal> stores;
    private final Path spill;
    private final Options options;

    /**
     * The result of a backup.
     *
     * @param expiry what the retention policy has removed afterwards; empty without a policy, and if the backup itself is
     *     damaged
     * @param locks for stores that lock objects: how long the objects are locked that this backup shares with older ones
     * @param loss why the backup cannot be restored, if the steps after its manifest have found that out
     */
    public record Finished(
            BackupResult result,
            List<Expired> expiry,
            List<LockReport> locks,
            @Nullable String loss) {
        /** Returns the fault that a person has to know of, although the backup is stored; null if it is good. */
        public @Nullable TidemarkException fault() {
            try {
                StoredFaults.requireNoLoss(result, loss);
                StoredFaults.requireLocked(result, locks);
                StoredFaults.requireGoodKeys(result);
                StoredFaults.requireWhole(result);
                StoredFaults.requireGoodBlocks(result);
                return null;
            } catch (TidemarkException fault) {
                return fault;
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
            @Nullable Throwable failure) {
        /** Returns the first reason why something stays that has expired. */
        public Optional<String> problem() {
            if (report == null) {
                return Optional.ofNullable(failure).map(SystemWords::of);
            }
            return report.refusedCount() > 0
                    ? Optional.of("the store refuses to delete objects")
                    : report.problems().stream().findFirst();
        }
    }

    /**
     * What a backup should be like.
     *
     * @param kind a full backup, or an incremental one if there is a backup to build on
     * @param slot the time in the schedule for which this backup is taken; null if a person asks for it
     * @param rivals what to do if another backup of the cluster says that it is running
     * @param note stored with the backup; empty for none
     * @param despiteNotice whether to go on although the cluster has left all required repositories
     */
    public record Options(
            BackupKind kind,
            @Nullable String slot,
            BackupParts.Rivals rivals,
            String note,
            Afterwards afterwards,
            boolean despiteNotice) {}

    /** Whether the retention policy is applied after the backup. */
    public enum Afterwards {
        EXPIRE,
        KEEP_ALL
    }

    /**
     * @param opened lent; at least one
     * @param spill directory for data that does not fit into memory
     */
    public BackupOperation(Site site, ClusterSettings cluster, List<Repository> opened, Path spill, Options options) {
        this.site = site;
        this.cluster = cluster;
        this.opened = List.copyOf(opened);
        this.watches = opened.stream().map(DamageWatch::new).toList();
        this.stores =
                watches.stream().map(DamageWatch::watched).map(RoomForWal::new).toList();
        this.spill = spill;
        this.options = options;
    }

    /** @param timeline to back up although the repository holds a later one that has branched off from it; null for none */
    public static OnlineBackup.Request request(BackupDefaults asked, @Nullable TimelineId timeline) {
        Long rate = asked.maxRateBytes();
        return new OnlineBackup.Request(
                asked.checkpoint() == BackupDefaults.Checkpoint.FAST ? CheckpointMode.FAST : CheckpointMode.SPREAD,
                rate == null ? null : (int) (rate >> 10),
                asked.archiveTimeout(),
                timeline,
                asked.reading(),
                asked.changes());
    }

    /** Returns what a backup of the running server would contain, and checks that it may be taken. */
    public OnlineBackup.Plan plan(OnlineBackup.Request request) {
        awaitDone(inUse());
        return online(request, Progress.silent(), UNCLAIMED).plan();
    }

    public Finished run(OnlineBackup.Request request, Progress progress) {
        return finished(alone(
                id -> online(request, progress, id).run(server -> admitted(server.system(), server.postgres()))));
    }

    /** Fails if a repository holds only objects of other clusters, or if the cluster has left all required ones. */
    private Mono<Void> admitted(SystemIdentifier system, int postgres) {
        return together(
                Flux.fromIterable(opened)
                        .transform(inTurn(repository -> Systems.requireAdmitted(repository, system, postgres)))
                        .then(),
                inUse());
    }

    private Mono<Void> inUse() {
        return options.despiteNotice()
                ? Mono.empty()
                : LeavingNotice.ofAll(opened.stream()
                                .filter(one -> one.requirement() == Requirement.REQUIRED)
                                .map(LeavingNotice::in)
                                .toList())
                        .flatMap(
                                notice -> Mono.error(
                                        new RefusedForSafety(
                                                "no backup is taken: " + notice,
                                                "give this host the cluster's present configuration. `tidemark backup --despite-notice` writes into the old repository")));
    }

    /**
     * Makes sure that no other process of this user on this host backs the cluster up meanwhile. The repositories tell other
     * hosts.
     */
    private BackupResult alone(Function<String, BackupResult> work) {
        String uuid = opened.get(0).marker().cluster();
        try (BackupLock lock = BackupLock.of(site, cluster, uuid, options.slot())) {
            opened.forEach(repository -> site.keys().memory(site.events()).forgetCaptures(repository.marker()));
            return work.apply(lock.id());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            if (stores.stream().anyMatch(RoomForWal::wasFull)) {
                stores.forEach(store -> store.removePacks(MarkWriter.of(site)));
            }
        }
    }

    private OnlineBackup online(OnlineBackup.Request request, Progress progress, String claim) {
        return new OnlineBackup(
                parts(progress, claim),
                new ServerPlace(site, cluster)::of,
                site.postgres(),
                site.connection(cluster),
                request);
    }

    /** Returns what a backup of a stopped server's directory would contain. */
    public BackupPlan plan(Path source) {
        awaitDone(inUse());
        return stopped(source, Progress.silent(), UNCLAIMED).plan(source);
    }

    /** @param source data directory of a server that is stopped, and stays so until the end */
    public Finished run(Path source, Progress progress) {
        DataDirectorySystem.read(source)
                .ifPresent(system -> awaitDone(admitted(system, DataDirectorySystem.postgres(source))));
        return finished(alone(id -> stopped(source, progress, id).run(source)));
    }

    private DirectoryBackup stopped(Path source, Progress progress, String claim) {
        try {
            if (Files.isRegularFile(source.resolve(PgControl.PATH)) && PgControl.ranWithMinimalWal(source)) {
                throw new RefusedForSafety(
                        "the server in " + source
                                + " last ran with wal_level = minimal, so PostgreSQL would refuse to recover from this backup",
                        "start it once with wal_level = replica, and stop it again");
            }
        } catch (IOException unreadable) {
            // The backup reports that.
        }
        return new DirectoryBackup(parts(progress, claim), new Node(site.node(cluster, source)), cluster.configFiles());
    }

    private BackupParts parts(Progress progress, String claim) {
        return new BackupParts(
                stores.stream().map(RoomForWal::target).toList(),
                options.kind(),
                new BackupParts.Claim(
                        claim,
                        options.slot(),
                        options.rivals(),
                        options.note(),
                        options.slot() == null
                                ? SettingsToSave.ofCommand(site, cluster.name())
                                : SettingsToSave.ofService(site, cluster.name())),
                opened.get(0).derivations()::pages,
                new TdeAccess(
                        directory -> site.principalKeys(cluster, directory),
                        cluster.tde().internalKeys()),
                settings(),
                site.clock(),
                site.random(),
                site.cpu(),
                site.files(),
                site.events(),
                progress);
    }

    private BackupSettings settings() {
        Configuration configuration = site.configuration();
        BackupSettings settings = BackupSettings.within(
                MemoryBudget.bytesWithin(configuration.limits()),
                configuration.limits().workers(),
                configuration.compression().level(),
                spill,
                site.engine().build());
        int workers = configuration.limits().workers();
        if (settings.chunksInFlight() < workers) {
            site.events()
                    .report(Event.of(BackupEvent.WORKERS_IDLE)
                            .with("workers", workers)
                            .with("busy", settings.chunksInFlight()));
        }
        return settings.in(BackupFormat.of(configuration.backup().format())).excluding(excluded());
    }

    /** The server would send a stray filling, which can be twice as large as the cluster. */
    private List<String> excluded() {
        Path data = cluster.dataDirectory();
        return data != null && new FillingDirectory(data).isStray()
                ? Stream.concat(cluster.excluded().stream(), Stream.of(FillingDirectory.NAME))
                        .toList()
                : cluster.excluded();
    }

    /** The backup exists. Its mark, the spares, the upkeep and the names for its report do not wait for each other. */
    private Finished finished(BackupResult result) {
        Optional.ofNullable(cluster.dataDirectory()).ifPresent(directory -> endGap(directory, result));
        List<Bookkeeping> books = stores.stream().map(RoomForWal::bookkeeping).toList();
        Mono<Void> spares = together(having(result, books)
                        .map(one -> together(
                                one.renewSpare(site, cluster), one.storeSpares(result.header(), site.events(cluster))))
                        .toList())
                .then();
        Mono<Void> marks = together(having(result, books)
                        .map(one -> one.markPublished(site, result.header()))
                        .toList())
                .then();
        Mono<BackupResult> described = result.withPlainTables().share();
        Tuple2<Upkeep, BackupResult> both = await(alongside(
                together(marks, spares),
                sequential(() -> maintain(result, books, described)).zipWith(described)));
        new FirstBackup(site, cluster).end();
        Upkeep upkeep = both.getT1();
        return new Finished(both.getT2(), upkeep.expiry(), upkeep.locks(), DamageWatch.lossOf(result, watches));
    }

    private record Upkeep(List<Expired> expiry, List<LockReport> locks) {}

    private Upkeep maintain(BackupResult result, List<Bookkeeping> books, Mono<?> readBack) {
        List<Expired> expiry = options.afterwards() == Afterwards.EXPIRE ? expire(result, books, readBack) : List.of();
        List<LockReport> locks = books.stream()
                .map(one -> LockExtension.run(one.repository(), one::current, site.clock()))
                .toList();
        having(result, books).forEach(one -> one.finish(site));
        return new Upkeep(expiry, locks);
    }

    private static Stream<Bookkeeping> having(BackupResult result, List<Bookkeeping> books) {
        return books.stream()
                .filter(one -> result.repositories().contains(one.repository().name()));
    }

    /** WAL that was given up is no longer a finding once every required repository has a later backup. */
    private void endGap(Path directory, BackupResult result) {
        if (site.configuration().repositories().values().stream()
                .allMatch(one -> !one.required() || result.repositories().contains(one.name()))) {
            new GivenUpWal(directory)
                    .forgetBefore(WalSegmentName.of(
                            result.header().timeline(),
                            result.header().redo(),
                            result.header().cluster().segmentSize()));
        }
    }

    /**
     * Applies the retention policy. Never fails, since the backup is already stored. After a damaged backup nothing is removed:
     * the one before may be the last good one.
     *
     * @param readBack reads a part of the new backup. An expiry waits for it, because it may find damage
     */
    private List<Expired> expire(BackupResult result, List<Bookkeeping> books, Mono<?> readBack) {
        ExpireOperation expire = new ExpireOperation(site, cluster);

        List<Expired> expiry = new ArrayList<>();
        for (Bookkeeping one : books) {
            Repository repository = one.repository();
            if (result.isSound() && (expire.isSet(repository.name()) || one.expiresWithoutRules())) {
                try {
                    one.prepareExpiry(site, readBack);
                    expiry.add(new Expired(repository.name(), expire.run(one, null, RunMode.APPLY), null));
                } catch (RuntimeException why) {
                    expiry.add(new Expired(repository.name(), null, why));
                }
            }
        }
        return expiry;
    }
}
