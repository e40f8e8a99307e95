package io.tidemark.pipeline.api;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;

import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.catalog.segments.ChosenBranch;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.Site;
import io.tidemark.pipeline.engine.operation.BackupOperation;
import io.tidemark.pipeline.engine.operation.OpenedRepositories;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.engine.operation.WalOperations;
import io.tidemark.pipeline.engine.operation.report.InfoOperation;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.hint.ClusterHints;
import io.tidemark.pipeline.host.TemporaryDirectory;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.start.HostNeeds;
import io.tidemark.pipeline.restore.start.ServerPrograms;
import io.tidemark.pipeline.restore.start.StartCommand;
import io.tidemark.pipeline.wal.WalFileName;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The operations on one configured cluster. They are those of the commands, and keep the rules that {@link Tidemark} describes. */
public final class Cluster {
    private final Site site;
    private final Site walSite;
    private final ClusterSettings settings;
    private final RunningOperations running;
    private final ClusterHints hints;

    Cluster(Site site, Site walSite, ClusterSettings settings, RunningOperations running) {
        this.site = site;
        this.walSite = walSite;
        this.settings = settings;
        this.running = running;
        this.hints = site.hints(settings.name());
    }

    public String name() {
        return settings.name();
    }

    /**
     * Archives a WAL file, as {@code archive-push} does. Completes when every required repository has it. It may be repeated.
     *
     * @param file absolute, or relative to the cluster's {@code data-directory}
     */
    public Mono<Void> archive(Path file) {
        return running.run(
                        hints,
                        none -> awaitDone(new WalOperations(walSite, settings)
                                .archiver(origin(), WalOperations.Reach.ALL)
                                .push(file)))
                .then();
    }

    /**
     * Fetches a WAL file, as {@code archive-get} does. It is encrypted if the server in the cluster's {@code data-directory} encrypts its WAL.
     *
     * @param destination absolute, or relative to that directory
     * @return false only if the file is certainly absent. Any doubt is a failure
     */
    public Mono<Boolean> fetch(String name, Path destination) {
        return value(() -> {
            Origin origin = origin();
            WalFileName file = WalFileName.parse(name)
                    .orElseThrow(() -> new UsageError("'" + name + "' is not the name of a WAL file"));
            Answer answer = await(new WalOperations(walSite, settings)
                    .fetcher(origin, List.of())
                    .fetchStrictly(new FetchRequest(
                            file,
                            destination,
                            null,
                            ChosenBranch.in(origin.directory()),
                            null,
                            origin.branchPoints(file.timeline()))));
            if (answer instanceof Answer.InDoubt doubt) {
                throw Exceptions.propagate(doubt.why());
            }
            return answer instanceof Answer.Found;
        });
    }

    private Origin origin() {
        Path directory = settings.dataDirectory();
        if (directory == null) {
            throw new UsageError(
                    "cluster " + name() + " has no data directory, which WAL files belong to",
                    "set cluster." + name() + ".data-directory");
        }
        return Origin.find(directory, directory);
    }

    /**
     * Backs up the running server, and then applies the retention policy. Emits {@link Progress}, and last the {@link StoredBackup}. If the backup has
     * found bad blocks or damaged keys, it is stored, and the flux fails after that event. The next backup continues a cancelled one.
     */
    public Flux<BackupEvent> backup(BackupOptions options) {
        return running.run(hints, events -> {
            Map<String, String> leftOut = new LinkedHashMap<>();
            try (OpenedRepositories opened = OpenedRepositories.open(
                    site, settings, (repository, why) -> leftOut.put(repository, SystemWords.of(why)))) {
                BackupOperation.Finished finished = new BackupOperation(
                                site, settings, opened.all(), TemporaryDirectory.forLargeFiles(), options.ofOperation())
                        .run(options.request(site.configuration().backup()), new ProgressEvents(events));
                events.next(StoredBackup.of(finished, leftOut, hints));
                TidemarkException fault = finished.fault();
                if (fault != null) {
                    throw fault;
                }
            }
        });
    }

    /** Plans a restore, and writes nothing: {@code restore --dry-run}. */
    public Mono<PlannedRestore> planRestore(RestoreOptions options) {
        return value(() -> {
            try (RestoreOperation operation = restoring(options)) {
                return PlannedRestore.of(plan(operation, options), hints);
            }
        });
    }

    /**
     * Plans a restore anew, and writes the data directory. Emits the {@link PlannedRestore}, then {@link Progress}, and last the {@link FinishedRestore}.
     * If another repository takes over, its plan is emitted too. PostgreSQL does not start on a cancelled restore, and the same call completes it.
     */
    public Flux<RestoreEvent> restore(RestoreOptions options) {
        return running.run(hints, events -> {
            try (RestoreOperation operation = restoring(options)) {
                RestorePlan plan = plan(operation, options);
                events.next(PlannedRestore.of(plan, hints));
                Restore.Done done = operation.run(
                        plan, new ProgressEvents(events), other -> events.next(PlannedRestore.of(other, hints)));
                String start =
                        new StartCommand(plan.request().destination().config().debian()).of(done.plan());
                events.next(new FinishedRestore(
                        PlannedRestore.of(done.plan(), hints), start, PlannedRestore.texts(done.remarks(), hints)));
            }
        });
    }

    private RestoreOperation restoring(RestoreOptions options) {
        return new RestoreOperation(site, settings, options.repositories(), null, List.of());
    }

    private RestorePlan plan(RestoreOperation operation, RestoreOptions options) {
        ServerPrograms programs = new ServerPrograms(
                settings.rehearsal().programs(),
                settings.dataDirectory(),
                site.engine().environment().getOrDefault("PATH", ""));
        RestorePlan plan = HostNeeds.noted(operation.plan(options.request()), programs, site.cpu());
        plan.requireValidDatabases();
        PatroniSigns.requireTargetSafe(plan);
        return plan;
    }

    /** Reads the recovery windows and the findings from the repositories, and from {@code pg_wal} if that is on this host. */
    public Mono<Status> status() {
        return value(() -> Status.read(
                new InfoOperation(site, settings, site.configuration().repositories(List.of())), hints));
    }

    private <T> Mono<T> value(Supplier<T> steps) {
        return running.<T>run(hints, result -> result.next(steps.get())).single();
    }
}
