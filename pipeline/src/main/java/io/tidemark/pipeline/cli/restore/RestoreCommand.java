package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.control.Await.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.cli.command.CarriedConfiguration;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console.Weight;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.RestoreOperation;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.inspect.before.UndoneStatement;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.restore.RecoveryTarget;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.time.TimeReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The command {@code restore}: prints the plan, and then makes a data directory in which PostgreSQL can start. */
@Command(
        name = "restore",
        description = "Plans and makes a data directory that recovers to a target when PostgreSQL starts on it.",
        footer = {
            "tidemark restore --in-place --dry-run                         the plan only; the server may run",
            "tidemark restore --in-place --time \"2026-11-22 15:00:00+01\"    production, where it was",
            "tidemark restore --to /srv/pg --time \"2026-11-22 15:00:00+01\" --action promote",
            "tidemark restore --to /srv/pg --before 'drop table shop.orders'",
            "tidemark restore --to /srv/pg --name before-drop --tablespace-map /mnt/ts=/srv/ts"
        })
public final class RestoreCommand implements Verb {
    @Mixin
    RestoreOptions asked = new RestoreOptions();

    @Option(
            names = "--repository",
            paramLabel = "R",
            description =
                    "Restore from this repository only; may be repeated. Otherwise from the one that reaches furthest.")
    List<String> repositories = List.of();

    @Option(
            names = "--root",
            paramLabel = "HEX|unknown",
            description = "The root that init printed, where none is configured; 'unknown' takes what the key opens.")
    @Nullable
    String root;

    @Option(names = "--dry-run", description = "Print the plan and write nothing.")
    boolean dryRun;

    @Option(
            names = "--allow-invalid-database",
            description = "Restore to a target at which a database was being dropped, although it is invalid then.")
    boolean allowInvalidDatabase;

    @Option(names = "--yes", description = "With --before: restore without a question.")
    boolean yes;

    @Option(names = "--json", description = "One JSON object on standard output.")
    boolean json;

    @Override
    public String whatIsLeft() {
        return dryRun
                ? ""
                : ": a data directory that was begun is not complete, so do not start PostgreSQL on it. The same command goes on with it";
    }

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        return Mono.defer(() -> restored(context));
    }

    private Mono<ExitCode> restored(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        RestoreRequest directory = asked.request(
                context.workingDirectory(),
                new TimeReader(context.clock().withZone(ZoneId.systemDefault())),
                cluster.dataDirectory());
        RestoreOperation.Request request = new RestoreOperation.Request(
                directory,
                repositories,
                root == null ? null : expectation(root),
                context.installation().launcher().toAbsolutePath(),
                CarriedConfiguration.words(context.options(), context.effective(), context.workingDirectory()));
        RestoreOperation operation = new RestoreOperation(context, cluster);
        UndoneStatement statement = asked.before();
        if (statement == null) {
            return restored(context, operation, request, null).thenReturn(ExitCode.DONE);
        }
        return operation
                .turningPoint(request, statement)
                .flatMap(point -> restored(
                        context, operation, request.with(point.target(directory)), new TurningPointText(point)))
                .thenReturn(ExitCode.DONE);
    }

    /** @param before the dropped or truncated object that {@code --before} found; null without {@code --before} */
    private Mono<Void> restored(
            CommandContext context,
            RestoreOperation operation,
            RestoreOperation.Request request,
            @Nullable TurningPointText before) {
        return operation.opened(
                request,
                restore -> restore.plan()
                        .doOnNext(this::requireValidDatabases)
                        .delayUntil(plan -> before == null
                                ? Mono.empty()
                                : plan.requireNoLaterDrop().subscribeOn(context.files()))
                        .flatMap(plan -> dryRun
                                ? Mono.<Void>fromRunnable(() -> show(context, plan, before))
                                : confirmed(context, plan, before).then(carryOut(context, restore, plan, before))));
    }

    /** At the end of the WAL, the origin itself has the invalid database, and the plan only notes it. */
    private void requireValidDatabases(RestorePlan plan) {
        if (!allowInvalidDatabase && plan.request().target().kind() != RecoveryTarget.Kind.LATEST) {
            plan.draft().stop().requireValidDatabases();
        }
    }

    /**
     * Asks before the restore begins, if {@code --before} chose the target: with {@code --in-place} all later transactions are
     * lost.
     */
    private Mono<Void> confirmed(CommandContext context, RestorePlan plan, @Nullable TurningPointText before) {
        if (before == null || yes) {
            return Mono.empty();
        }
        return Mono.defer(() -> {
            PrintStream err = context.console().err();
            lines(plan, err);
            // printed last, because the question is about these lines
            before.lines(ZoneId.systemDefault()).forEach(line -> err.println(Printable.of(line)));
            return Confirmation.at(context).ask("restore --before");
        });
    }

    private static RootExpectation expectation(String root) {
        try {
            return root.equals("unknown") ? RootExpectation.anything() : RootExpectation.exactly(root);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--root: " + e.getMessage(), "it is printed by init; or give --root unknown", e);
        }
    }

    private Mono<Void> carryOut(
            CommandContext context,
            RestoreOperation.Ready restore,
            RestorePlan plan,
            @Nullable TurningPointText before) {
        ProgressLine progress = new ProgressLine("restore", context.console(), context.clock(), context.cpu());
        if (!json && (before == null || yes)) {
            lines(plan, before, context.console().report(Weight.GOOD));
        }
        return Mono.defer(() -> {
            Instant begun = context.clock().instant();
            return progress.shownDuring(restore.run(plan, progress, anew -> showNewPlan(context, anew)))
                    .doOnNext(done -> showResult(
                            context,
                            done.plan(),
                            before,
                            Duration.between(begun, context.clock().instant()),
                            done.remarks()))
                    .then();
        });
    }

    private void showNewPlan(CommandContext context, RestorePlan plan) {
        if (!json) {
            context.console().erase();
            context.console().report(Weight.GOOD).println();
            lines(plan, context.console().report(Weight.GOOD));
        }
    }

    private void show(CommandContext context, RestorePlan plan, @Nullable TurningPointText before) {
        if (json) {
            JsonObject object = json(plan, before);
            object.addProperty("executed", false);
            context.console().out().println(object);
            return;
        }
        lines(plan, before, context.console().out());
    }

    private static JsonObject json(RestorePlan plan, @Nullable TurningPointText before) {
        JsonObject object = plan.json();
        if (before != null) {
            object.add("before", before.json());
        }
        return object;
    }

    private static void lines(RestorePlan plan, @Nullable TurningPointText before, PrintStream out) {
        if (before != null) {
            before.lines(ZoneId.systemDefault()).forEach(line -> out.println(Printable.of(line)));
        }
        lines(plan, out);
    }

    private static void lines(RestorePlan plan, PrintStream out) {
        plan.lines(ZoneId.systemDefault()).forEach(line -> out.println(Printable.of(line)));
    }

    private void showResult(
            CommandContext context,
            RestorePlan plan,
            @Nullable TurningPointText before,
            Duration took,
            List<String> remarks) {
        if (json) {
            JsonObject object = json(plan, before);
            object.addProperty("executed", true);
            object.addProperty("start", startCommand(plan));
            object.addProperty("seconds", took.toMillis() / 1000.0);
            JsonArray lines = new JsonArray();
            remarks.forEach(lines::add);
            object.add("remarks", lines);
            context.console().out().println(object);
            return;
        }
        double seconds = Math.max(took.toMillis(), 1) / 1000.0;
        PrintStream done = context.console().report(Weight.GOOD);
        done.println("restored    " + plan.files() + " files, " + Amounts.size(plan.bytes()) + " in "
                + Amounts.time(took) + " (" + Amounts.rate(plan.bytes() / seconds) + ")");
        remarks.forEach(remark ->
                context.console().report(Weight.NEEDS_A_PERSON).println(Printable.of("note        " + remark)));
        done.println(Printable.of("next        start PostgreSQL on " + plan.directory()
                + "; it fetches WAL through restore_command and recovers to the target:"));
        done.println(Printable.of("            " + startCommand(plan)));
    }

    /** Debian's own commands use the same variable to find the configuration of clusters. */
    private static String startCommand(RestorePlan plan) {
        return plan.startCommand(Path.of(System.getenv().getOrDefault("PG_CLUSTER_CONF_ROOT", "/etc/postgresql")));
    }
}
