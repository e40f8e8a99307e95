package io.tidemark.pipeline.api;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.backup.BackupOperation;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.check.InfoOperation;
import io.tidemark.pipeline.instant.InstantSteps;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.expire.ExpireOperation;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.ExpiryVerdict;
import io.tidemark.pipeline.maintenance.verify.VerifyOperation;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.run.Restored;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.OpenedRepositories;
import io.tidemark.pipeline.server.start.ServerStart;
import java.nio.file.Path;
import java.util.ArrayList;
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
                                .archiver(Origin.of(settings), WalOperations.Reach.ALL)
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
            Origin origin = Origin.of(settings);
            WalFileName file = WalFileName.parse(name)
                    .orElseThrow(() -> new UsageError("'" + name + "' is not the name of a WAL file"));
            Answer answer = await(new WalOperations(walSite, settings)
                    .fetcher(origin, List.of())
                    .fetchStrictly(new FetchRequest(
                            file,
                            destination,
                            RecoveryRules.read(origin.directory(), null, null, null),
                            origin.branchPoints(file.timeline()))));
            if (answer instanceof Answer.InDoubt doubt) {
                throw Exceptions.propagate(doubt.why());
            }
            return answer instanceof Answer.Found;
        });
    }

    /**
     * Backs up the running server, and then applies the retention policy. Emits {@link Progress}, and last the {@link StoredBackup}. If the backup has
     * found bad blocks or damaged keys, it is stored, and the flux fails after that event. The next backup continues a cancelled one.
     */
    public Flux<BackupEvent> backup(BackupOptions options) {
        return running.run(hints, events -> {
            running.awaitCancelled();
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
            ProgramAnswers answers = new ProgramAnswers(options, hints);
            try (Restore restore = restoring(options, options.start(programs(), site.clock()), answers)) {
                return answers.shown(restore.plan(RunMode.DRY_RUN).plan());
            }
        });
    }

    /**
     * Plans a restore anew, and writes the data directory. Emits the {@link PlannedRestore}, then {@link Progress}, and last the {@link FinishedRestore}.
     * If another repository takes over, its plan is emitted too. PostgreSQL does not start on a cancelled restore, and the same call completes it.
     */
    public Flux<RestoreEvent> restore(RestoreOptions options) {
        return running.run(hints, events -> {
            ProgramAnswers answers = new ProgramAnswers(options, hints);
            ServerStart server = options.start(programs(), site.clock());
            try (Restore restore = restoring(options, server, answers)) {
                Restore.Planned planned = restore.plan(RunMode.APPLY);
                events.next(answers.shown(planned.plan()));
                Restored done =
                        restore.run(planned, new ProgressEvents(events), other -> events.next(answers.shown(other)));
                List<Note> corrected = Note.Kind.SERVER.of(
                        server.run(done.plan(), ServerStart.Means.of(site, settings, ServerStart.Shown.NOT))
                                .map(outcome -> outcome.started().notes())
                                .orElse(List.of()));
                String start = new StartCommand(
                                done.plan().request().destination().config().debian())
                        .of(done.plan());
                events.next(new FinishedRestore(
                        answers.shown(done.plan()),
                        start,
                        PlannedRestore.texts(done.with(corrected).remarks(), hints)));
            }
        });
    }

    private Restore restoring(RestoreOptions options, ServerStart server, ProgramAnswers answers) {
        return new Restore(site, name(), options.order(programs(), server), answers, InstantSteps::new);
    }

    private ServerPrograms programs() {
        return new ServerPrograms(
                settings.rehearsal().programs(),
                settings.dataDirectory(),
                site.engine().environment().getOrDefault("PATH", ""));
    }

    /** Lists the complete backups that have not expired, the oldest first, and once for each repository. Fails if a repository cannot be read. */
    public Flux<ListedBackup> backups() {
        return running.run(hints, events -> {
            for (RepositorySettings one : repositories()) {
                try (Repository repository = await(site.open(settings, one))) {
                    ListedBackup.in(repository).forEach(events::next);
                }
            }
        });
    }

    /** Reads all backups and WAL back, as {@code verify} does. Emits a result for each repository, and then fails if one is damaged. */
    public Flux<VerifiedRepository> verify() {
        return running.run(hints, events -> {
            List<VerifyOperation.Verified> all = new VerifyOperation(site, settings)
                    .run(
                            repositories(),
                            VerifyOperation.Options.allSince(null),
                            io.tidemark.pipeline.base.event.Progress.silent());
            all.stream()
                    .filter(one -> one.failure() == null)
                    .map(VerifiedRepository::of)
                    .forEach(events::next);
            RuntimeException fault = VerifyOperation.fault(all);
            if (fault != null) {
                throw fault;
            }
        });
    }

    /** Applies the retention policy, as {@code expire} does. Emits a result for each repository that has rules. */
    public Flux<ExpiredBackups> expire() {
        return expire(RunMode.APPLY);
    }

    /** Says what {@link #expire()} would do, and changes nothing. */
    public Flux<ExpiredBackups> planExpiry() {
        return expire(RunMode.DRY_RUN);
    }

    private Flux<ExpiredBackups> expire(RunMode mode) {
        return running.run(hints, events -> {
            List<ExpiryReport> reports = new ArrayList<>();
            new ExpireOperation(site, settings).applyRules(repositories(), mode, report -> {
                reports.add(report);
                events.next(ExpiredBackups.of(report));
            });
            ExpiryVerdict.requireDone(reports);
        });
    }

    private List<RepositorySettings> repositories() {
        return site.configuration().repositories(List.of());
    }

    /** Reads the recovery windows and the findings from the repositories, and from {@code pg_wal} if that is on this host. */
    public Mono<Status> status() {
        return value(() -> Status.read(new InfoOperation(site, settings, repositories()), hints));
    }

    private <T> Mono<T> value(Supplier<T> steps) {
        return running.value(hints, steps);
    }
}
