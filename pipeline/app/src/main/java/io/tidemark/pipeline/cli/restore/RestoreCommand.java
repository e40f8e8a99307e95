package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.cli.archive.EarlyDaemon;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.GroupedOptions;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.AsOfOption;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.config.KeySettings;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.engine.text.Printable;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.hint.Message;
import io.tidemark.pipeline.hint.OwnCommand;
import io.tidemark.pipeline.inspect.before.TurningPoint;
import io.tidemark.pipeline.inspect.before.UndoneStatement;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.restore.plan.PlanReport;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.replace.OldWalCheck;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.start.ServerStart;
import io.tidemark.pipeline.restore.start.StartCommand;
import io.tidemark.pipeline.restore.start.TimeEstimate;
import io.tidemark.pipeline.restore.time.TimeReader;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code restore}: prints the plan, and then makes a data directory in which PostgreSQL can start. */
@Command(
        name = "restore",
        header = "Restores the latest state, a point in time (PITR), or a standby.",
        description =
                "Restores a base backup into a data directory, and configures point-in-time recovery. PostgreSQL recovers to"
                        + " the target when you start it.",
        footer = {
            "tidemark restore --in-place --dry-run                         the plan only; the server may run",
            "tidemark restore --in-place --time \"2026-11-22 15:00:00+01\"    production, where it was",
            "tidemark restore --to /srv/pg --time \"2026-11-22 15:00:00+01\" --action promote",
            "tidemark restore --to /srv/pg --before 'delete from shop.orders' --since '2 hours ago'",
            "tidemark restore --to /srv/pg --before 'drop table shop.orders' --start",
            "tidemark restore --to /srv/pg --standby --primary 'host=db1 user=replicator' --slot db2",
            "tidemark restore --to /srv/pg --name before-drop --tablespace-map /mnt/ts=/srv/ts"
        })
public final class RestoreCommand implements Verb, GroupedOptions {
    @Mixin
    RestoreOptions asked = new RestoreOptions();

    @Mixin
    KeyCreationOption creation = new KeyCreationOption();

    @Mixin
    StartOptions starting = new StartOptions();

    @Mixin
    OtherRepositories others = new OtherRepositories();

    /** The server that a standby will follow, if another program sets its {@code primary_conninfo}. */
    String leader = "";

    /** Whether Patroni runs this command, and starts the server afterwards. */
    boolean isForPatroni;

    @Option(
            names = "--repository",
            paramLabel = "R",
            description = "Restore from this repository only; may be repeated. Default: the one with the newest WAL.")
    List<String> repositories = List.of();

    @Option(
            names = "--root",
            paramLabel = "HEX|unknown",
            description =
                    "The keyset's root from the recovery sheet, if none is configured. 'unknown' accepts any keyset that the key decrypts.")
    @Nullable
    String root;

    @Mixin
    AsOfOption asOf = new AsOfOption();

    @Option(
            names = "--take-over",
            description =
                    "Disaster recovery: replace a lost host. Like --same-cluster --with-config --start, but looks for signs of the old host, and asks.")
    boolean takeOver;

    @Option(names = "--dry-run", description = "Print the plan and write nothing.")
    boolean dryRun;

    @Option(
            names = "--allow-invalid-database",
            description = "Restore to a target at which a database was being dropped, although it is invalid then.")
    boolean allowInvalidDatabase;

    @Option(
            names = "--yes",
            description =
                    "With --before: restore without asking. If several transactions match a DELETE or an UPDATE, the command fails. With --take-over: the old host is stopped.")
    boolean yes;

    @Option(
            names = "--verbose",
            description = "Print the whole plan, with its settings and all notes, as --dry-run does.")
    boolean verbose;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    /** Null if another command runs this one. */
    @Spec
    @Nullable
    CommandSpec spec;

    /** Read by the thread of a signal. */
    private volatile boolean replaying;

    @Override
    public List<Group> groups() {
        return RestoreOptions.GROUPS;
    }

    @Override
    public String whatIsLeft() {
        if (replaying) {
            return ": the restore is complete, and the server continues its recovery. Its log says when it has reached the target";
        }
        return dryRun
                ? ""
                : ": a data directory that was begun is not complete, so do not start PostgreSQL on it. The same command resumes the restore";
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (!takeOver) {
            return restore(withOthers(context));
        }
        asked.takeOver(context.workingDirectory());
        starting.start = true;
        CommandContext all = withOthers(context);
        // Debian's pg_dropcluster removes the parent too.
        ParentDirectories made = ParentDirectories.of(context.workingDirectory().resolve(requireNonNull(asked.to)));
        try {
            return restore(all);
        } finally {
            made.removeEmpty();
        }
    }

    /** Looks for other repositories if the configuration comes from a recovery sheet. */
    private CommandContext withOthers(CommandContext context) {
        KeySettings keys = context.configuration().keys();
        if (asOf.isGiven()
                || !(takeOver || others.trust != null || keys.recipients().isEmpty() && keys.recoveryKey() != null)) {
            return context;
        }
        return others.addTo(
                context,
                repositories,
                root == null ? null : expectation(root),
                asked.sameCluster && spec != null && !dryRun
                        ? OtherRepositories.Use.PRODUCTION
                        : OtherRepositories.Use.DRILL,
                typed());
    }

    private OwnCommand typed() {
        return spec == null
                ? OwnCommand.NONE
                : new OwnCommand(spec.root().commandLine().getParseResult().originalArgs());
    }

    private ExitCode restore(CommandContext context) {
        TimeReader times = new TimeReader(context.clock().withZone(ZoneId.systemDefault()));
        RestoreRequest request = asked.request(
                context.workingDirectory(), times, context.cluster().dataDirectory());
        request = request.typedAs(typed(request));

        ServerStart start = starting.of(context, request, startCommand());
        RootExpectation expected = root == null ? null : expectation(root);
        UndoneStatement statement = asked.before(times);
        TargetOptions.remarkOn(statement, context.console());
        try (RestoreOperation operation = new RestoreOperation(
                context.site(),
                context.cluster(),
                asOf.apply(context, repositories),
                expected,
                creation.keysOf(request))) {
            operation.onNotice(notice -> others.confirm(context, notice, typed()));
            TurningPoint point = statement == null
                    ? null
                    : operation.turningPoint(
                            request,
                            statement,
                            yes ? CandidateQuestion.listing(context) : CandidateQuestion.asking(context));
            RestorePlan plan = operation.plan(
                    point == null ? following(context, operation, request) : RestoreOperation.before(point, request));
            plan = starting.noted(context, plan);
            if (!allowInvalidDatabase) {
                plan.requireValidDatabases();
            }
            TurningPointText before = point == null ? null : new TurningPointText(point);
            if (statement != null && point != null) {
                requireNothingLater(statement, point, plan);
            }
            if (start != null) {
                start.requirePossible(plan);
            } else {
                PatroniSigns.requireTargetSafe(plan);
            }
            TimeEstimate estimate =
                    TimeEstimate.of(plan, context.clock().instant()).orElse(null);
            String signs = takeOver ? new OldHost(context, plan).signs() : null;
            if (!dryRun) {
                announce(context, plan, before, estimate);
                if (signs != null) {
                    context.console().err().println(signs);
                    if (!yes) {
                        new OldHost(context, plan).confirm();
                    }
                }
                carryOut(context, operation, plan, before, estimate, start);
            } else if (json) {
                context.console()
                        .out()
                        .json(new Result(
                                PlanReport.of(plan),
                                report(before),
                                estimate,
                                /* executed= */ false,
                                null,
                                null,
                                null,
                                null));
            } else {
                text().print(plan, before, estimate, context.console().text());
                Optional.ofNullable(signs).ifPresent(context.console().text()::println);
            }
        }
        return ExitCode.DONE;
    }

    /** A time such as "2 hours ago" would be another one at the next try, so it is replaced by the moment that it means now. */
    private OwnCommand typed(RestoreRequest request) {
        OwnCommand typed = typed();
        return spec != null
                        && request.goal().target() instanceof RecoveryTarget.Time target
                        && !String.valueOf(asked.target.time).matches("[0-9]{4}-.*")
                ? typed.with(new OwnCommand.Option("--time", target.time().toString()))
                : typed;
    }

    private RestoreRequest following(CommandContext context, RestoreOperation operation, RestoreRequest request) {
        StandbyOptions.refuseIf(
                request.destination().standby() != null && context.site().asOf().isPresent(),
                "--repository-as-of",
                "a standby needs the WAL that comes later, and must archive once it is promoted");
        String primary = request.destination().standby() == null
                ? ""
                : leader.isBlank() ? request.destination().standby().primary() : leader;
        return primary.isBlank()
                ? request
                : operation.following(
                        request,
                        primary,
                        why -> context.console()
                                .err()
                                .println(
                                        "tidemark: warning: the primary cannot be asked for its timeline, so the archive decides: "
                                                + Printable.of(ErrorText.inOneLine(why))));
    }

    /** The search has seen only the archive, and a cluster that is replaced may have later WAL. */
    private static void requireNothingLater(UndoneStatement statement, TurningPoint point, RestorePlan plan) {
        statement
                .rows()
                .ifPresentOrElse(
                        kind -> OldWalCheck.requireNoLaterRows(
                                plan.draft().system().unarchived(),
                                kind,
                                point.removed().database(),
                                point.position()),
                        () -> OldWalCheck.requireNoLaterDrop(
                                plan.draft().system().unarchived()));
    }

    /** What {@code --json} prints. What follows {@code executed} is there only after a restore was carried out. */
    record Result(
            @Json.Inline PlanReport plan,
            @Json.IfPresent TurningPointText.@Nullable Report before,
            @Json.IfPresent @Nullable TimeEstimate estimate,
            boolean executed,
            @Json.IfPresent @Nullable String start,
            @Json.IfPresent @Nullable Double seconds,
            @Json.IfPresent @Message @Nullable List<String> remarks,
            @Json.IfPresent ServerStart.@Nullable Started started) {}

    private static TurningPointText.@Nullable Report report(@Nullable TurningPointText before) {
        return before == null ? null : before.report();
    }

    /** Prints the plan. Asks before the restore begins, if {@code --before} chose the target: with {@code --in-place} all later transactions are lost. */
    private void announce(
            CommandContext context,
            RestorePlan plan,
            @Nullable TurningPointText before,
            @Nullable TimeEstimate estimate) {
        if (before != null && !yes) {
            Output err = context.console().err();
            text().print(plan, null, estimate, err);
            // printed last, because the question is about these lines
            before.lines(ZoneId.systemDefault()).forEach(line -> err.println(Printable.of(line)));
            awaitDone(Confirmation.at(context).ask("restore --before"));
        } else if (!json) {
            text().print(plan, before, estimate, context.console().report(Weight.GOOD));
        }
    }

    private void carryOut(
            CommandContext context,
            RestoreOperation operation,
            RestorePlan plan,
            @Nullable TurningPointText before,
            @Nullable TimeEstimate estimate,
            @Nullable ServerStart start) {
        ProgressLine progress = new ProgressLine(
                "restore", context.console(), context.clock(), context.site().cpu());
        Instant begun = context.clock().instant();
        if (start != null) {
            EarlyDaemon.start(context, plan);
        }
        Restore.Done done = progress.shownDuring(() -> operation.run(plan, progress, anew -> {
            if (!json) {
                context.console().erase();
                context.console().report(Weight.GOOD).println();
                text().print(anew, null, null, context.console().report(Weight.GOOD));
            }
        }));
        Duration took = Duration.between(begun, context.clock().instant());
        if (!json) {
            text().showFiles(context, done, took);
        }
        if (takeOver) {
            new OldHost(context, done.plan()).requireStillSilent();
        }
        replaying = start != null;
        ServerStart.Started started = start == null ? null : StartOptions.run(start, done.plan(), context);
        String command = startCommand().of(done.plan());
        Output report = context.console().report(Weight.GOOD);
        if (json) {
            context.console()
                    .out()
                    .json(new Result(
                            PlanReport.of(done.plan()),
                            report(before),
                            estimate,
                            /* executed= */ true,
                            command,
                            took.toMillis() / 1000.0,
                            Note.texts(done.remarks()),
                            started));
        } else if (started != null) {
            starting.lines(started).forEach(line -> report.println(Printable.of(line)));
            if (takeOver) {
                context.console().report(Weight.NEEDS_A_PERSON).println(new OldHost(context, done.plan()).next());
            }
        } else if (isForPatroni) {
            report.println("next        Patroni starts the server");
        } else {
            report.println(Printable.of("next        start PostgreSQL, which "
                    + (plan.request().destination().standby() == null
                            ? "recovers to the target:"
                            : "stays a standby:")));
            report.println(Printable.of("            " + command));
        }
    }

    static RootExpectation expectation(String root) {
        try {
            return root.equals("unknown") ? RootExpectation.anything() : RootExpectation.exactly(root);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--root: " + e.getMessage(), "it is printed by init; or give --root unknown", e);
        }
    }

    private static StartCommand startCommand() {
        return new StartCommand(RestoreOptions.debian());
    }

    private RestoreText text() {
        return new RestoreText(verbose || dryRun);
    }
}
