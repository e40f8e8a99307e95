package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.cli.archive.EarlyDaemon;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.GroupedOptions;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.AsOfOption;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.instant.InstantSteps;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.repository.filling.FillingStatus;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.Restore;
import io.tidemark.pipeline.restore.RestoreOrder;
import io.tidemark.pipeline.restore.directory.ParentDirectories;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.plan.PlanReport;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.run.Restored;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.server.online.StandbySteps;
import io.tidemark.pipeline.server.start.ServerStart;
import io.tidemark.pipeline.server.start.TimeEstimate;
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
            "tidemark restore --in-place --dry-run                          the plan only; the server may run",
            "tidemark restore --in-place --time '10 minutes ago' --start    production goes back",
            "tidemark restore --to /srv/copy --before 'drop table orders'   a copy from before an accident",
            "tidemark restore --cluster main --become staging --start       staging gets production's data",
            "tidemark restore --to /srv/pg --standby --primary host=db1     a new standby"
        })
public final class RestoreCommand implements Verb, GroupedOptions {
    @Mixin
    RestoreOptions asked = new RestoreOptions();

    @Mixin
    KeyCreationOption creation = new KeyCreationOption();

    @Mixin
    StartOptions starting = new StartOptions();

    @Mixin
    InstantOptions instant = new InstantOptions();

    @Option(
            names = "--trust-saved",
            paramLabel = "yes|no",
            description =
                    "In a disaster recovery: whether to ask the other repositories that the newest backup names. --yes does not answer this.")
    @Nullable
    String trust;

    @Option(
            names = "--despite-notice",
            description = "Restore from a repository that the cluster has left, although it lacks later data.")
    boolean despiteNotice;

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
            names = "--allow-incomplete-backup",
            description =
                    "Restore a backup that lacks a part of its cluster, if no sound one leads to the target. The server may not start.")
    boolean allowIncompleteBackup;

    @Option(
            names = "--yes",
            description =
                    "With --before: restore without asking. If several transactions match, the command fails. With --take-over: the old host is stopped. With --become: replace a cluster that no refresh has made.")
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
            return ": the restore is complete, and the server continues its recovery. It stays closed to clients until you run the same command again";
        }
        return dryRun
                ? ""
                : ": a data directory that was begun is not complete, so do not start PostgreSQL on it. The same command resumes the restore";
    }

    @Override
    public ExitCode run(CommandContext context) {
        if (!takeOver) {
            return restore(context);
        }
        asked.takeOver(context.workingDirectory(), instant);
        starting.start = true;

        // Debian's pg_dropcluster removes the parent too.
        ParentDirectories made = ParentDirectories.of(context.workingDirectory().resolve(requireNonNull(asked.to)));
        try {
            return restore(context);
        } finally {
            made.removeEmpty();
        }
    }

    @Override
    public boolean recovers() {
        return !dryRun && (starting.start || instant.isAsked || takeOver);
    }

    private OwnCommand typed() {
        return spec == null
                ? OwnCommand.NONE
                : new OwnCommand(spec.root().commandLine().getParseResult().originalArgs());
    }

    private ExitCode restore(CommandContext given) {
        Ordered ordered = order(given);
        RestoreOrder order = ordered.order();
        if (!dryRun && finishesEarlierStart(given, ordered)) {
            return ExitCode.DONE;
        }
        try (Restore restore = new Restore(
                given.site(), given.cluster().name(), order, new RestoreAnswers(given, this), InstantSteps::new)) {
            CommandContext context = given.with(restore.site());
            Restore.Planned planned = restore.plan(dryRun ? RunMode.DRY_RUN : RunMode.APPLY);
            RestorePlan plan = planned.plan();
            TurningPointText before = planned.point() == null ? null : new TurningPointText(planned.point());
            // A rehearsal does not tell how soon an instant recovery opens.
            TimeEstimate estimate = instant.isAsked
                    ? null
                    : TimeEstimate.of(plan, context.clock().instant()).orElse(null);
            if (!dryRun) {
                announce(context, plan, before, estimate);
                Optional.ofNullable(planned.oldHost())
                        .ifPresent(context.console().err()::println);
                restore.confirm(planned);
                carryOut(context, restore, ordered.start(), planned, before, estimate);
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
                                null,
                                null));
            } else {
                text().print(plan, before, estimate, context.console().text());
                Optional.ofNullable(planned.oldHost())
                        .ifPresent(context.console().text()::println);
            }
        }
        return ExitCode.DONE;
    }

    private boolean finishesEarlierStart(CommandContext context, Ordered ordered) {
        Destination destination = ordered.order().request().destination();
        ServerStart.Outcome outcome = ordered.start()
                .finishEarlierRun(destination, StartOptions.means(context))
                .orElse(null);
        if (outcome == null) {
            return false;
        }
        if (json) {
            context.console().out().json(new StartOptions.Finished(/* executed= */ true, outcome.started()));
        } else {
            starting.show(context, destination, outcome.started());
        }
        outcome.requireNoFault();
        return true;
    }

    /** @param start has nothing to run for a standby */
    private record Ordered(RestoreOrder order, ServerStart start) {}

    private Ordered order(CommandContext context) {
        TimeReader times = new TimeReader(context.clock().withZone(ZoneId.systemDefault()));
        ClusterSettings replaced = asked.become == null
                ? context.cluster()
                : context.configuration().cluster(asked.become);
        RestoreRequest plain = asked.request(context.workingDirectory(), times, replaced.dataDirectory());
        RestoreRequest request = allowIncompleteBackup ? plain.with(plain.goal().allowingIncomplete()) : plain;
        request = request.typedAs(typed(request));
        starting.start |= instant.isAsked && request.destination().standby() == null;
        ServerStart start = starting.of(
                context,
                request,
                startCommand(),
                new ServerStart.Wishes(typed(), starting.opensAtOnce, takeOver, context.clock()));
        RootExpectation expected = root == null ? null : expectation(root);
        UndoneStatement statement = asked.before(times);
        TargetOptions.remarkOn(statement, context.console());
        RestoreOrder.Sources sources = new RestoreOrder.Sources(asOf.apply(context, repositories), expected, saved());
        StandbyOptions.refuseIf(
                request.destination().standby() != null && asOf.isGiven(),
                "--repository-as-of",
                "a standby needs the WAL that comes later, and must archive once it is promoted");
        if (asked.become != null && asOf.isGiven()) {
            throw new UsageError(
                    "--become cannot be used with --repository-as-of: it must see which timelines are taken today",
                    "restore a copy with --to DIR");
        }
        RestoreOrder order = new RestoreOrder(
                instant.over(request, context, sources.repositories()),
                sources,
                statement,
                leader,
                creation.keysOf(request),
                starting.programs(context),
                request.destination().standby() == null ? start : new StandbySteps(),
                takeOver,
                asked.become);
        return new Ordered(order, start);
    }

    private RestoreOrder.Saved saved() {
        return trust == null
                ? RestoreOrder.Saved.UNDECIDED
                : switch (trust) {
                    case "yes" -> RestoreOrder.Saved.TRUSTED;
                    case "no" -> RestoreOrder.Saved.NOT_TRUSTED;
                    default -> throw new UsageError("--trust-saved '" + trust + "', expected yes or no");
                };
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

    /** What {@code --json} prints. What follows {@code executed} is there only after a restore was carried out. */
    record Result(
            @Json.Inline PlanReport plan,
            @Json.IfPresent TurningPointText.@Nullable Report before,
            @Json.IfPresent @Nullable TimeEstimate estimate,
            boolean executed,
            @Json.IfPresent @Nullable String start,
            @Json.IfPresent @Nullable Double seconds,
            @Json.IfPresent @Message @Nullable List<String> remarks,
            @Json.IfPresent ServerStart.@Nullable Started started,
            @Json.IfPresent @Nullable FillingStatus filling) {}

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
            Restore restore,
            ServerStart start,
            Restore.Planned planned,
            @Nullable TurningPointText before,
            @Nullable TimeEstimate estimate) {
        RestorePlan plan = planned.plan();
        ProgressLine progress = new ProgressLine(
                "restore", context.console(), context.clock(), context.site().cpu());
        Instant begun = context.clock().instant();
        if (starting.start) {
            EarlyDaemon.start(context, plan);
        }
        Restored done = progress.shownDuring(() -> restore.run(planned, progress, anew -> {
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

        replaying = Gate.isClosed(done.plan().directory());
        ServerStart.Outcome outcome =
                start.run(done.plan(), StartOptions.means(context)).orElse(null);
        ServerStart.Started started = outcome == null ? null : outcome.started();
        String command = startCommand().of(done.plan());
        Output report = context.console().report(Weight.GOOD);
        FillingStatus filling = instant.status(done.plan());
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
                            started,
                            filling));
        } else if (started != null) {
            starting.show(context, done.plan().request().destination(), started);
            if (filling != null) {
                RestoreText.showFilling(context, filling);
            }
            if (takeOver) {
                context.console().report(Weight.NEEDS_A_PERSON).println(RestoreText.adoption(context, done.plan()));
            }
            RestoreText.showHandOver(context, done.plan());
        } else if (isForPatroni) {
            report.println("next        Patroni starts the server");
        } else {
            Destination destination = done.plan().request().destination();
            RestoreText.showStart(
                    report,
                    destination,
                    command,
                    destination.standby() == null ? "recovers to the target:" : "stays a standby:");
        }
        Optional.ofNullable(outcome).ifPresent(ServerStart.Outcome::requireNoFault);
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
