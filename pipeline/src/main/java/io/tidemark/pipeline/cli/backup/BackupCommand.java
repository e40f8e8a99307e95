package io.tidemark.pipeline.cli.backup;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.BackupParts;
import io.tidemark.pipeline.backup.BackupResult;
import io.tidemark.pipeline.backup.OnlineBackup;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.manifest.BackupKind;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.repository.ExpireText;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.cli.text.TrafficJson;
import io.tidemark.pipeline.config.BackupDefaults;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console.Weight;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.BackupOperation;
import io.tidemark.pipeline.engine.operation.ExpireOperation;
import io.tidemark.pipeline.engine.operation.OpenedRepositories;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.host.TemporaryDirectory;
import io.tidemark.pipeline.json.Json;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Command(
        name = "backup",
        description =
                "Takes a base backup of the running server into every repository, or of a stopped data directory.",
        footer = {
            "tidemark backup                   of the server that cluster.<name>.connection leads to",
            "tidemark backup --checkpoint fast --max-rate 50MiB",
            "tidemark backup --from-directory /var/lib/postgresql/17/main    of a stopped one",
            "tidemark backup --dry-run         says what it would take, and whether it may",
        })
public final class BackupCommand implements Verb {
    @Option(
            names = "--from-directory",
            paramLabel = "DIR",
            description =
                    "A data directory instead of a connection. Its server has to be stopped, and to stay so until the end.")
    @Nullable
    Path directory;

    @Option(names = "--full", description = "Store everything again instead of building on an earlier backup.")
    boolean full;

    @Option(
            names = "--checkpoint",
            paramLabel = "spread|fast",
            description = "How the server writes the checkpoint from which the backup begins (backup.checkpoint).")
    @Nullable
    String checkpoint;

    @Option(
            names = "--max-rate",
            paramLabel = "RATE",
            description = "How much the server may send in a second, such as 50MiB (backup.max-rate).")
    @Nullable
    String maxRate;

    @Option(
            names = "--read",
            paramLabel = "auto|files|connection",
            description = "Whether Tidemark reads the server's files or the server sends them (backup.read).")
    @Nullable
    String read;

    @Option(
            names = "--timeline",
            paramLabel = "N",
            description = "Back up this timeline, even if the repository holds a later one that branched off from it.")
    @Nullable
    String timeline;

    @Option(
            names = "--hold",
            description = "Keep this backup for ever, whatever the policy says; `tidemark expire --release` ends it.")
    boolean hold;

    @Option(
            names = "--force",
            description =
                    "Begin even if another host is marked as taking a backup of this cluster. Only for a host that is gone.")
    boolean force;

    @Option(names = "--json", description = "Report as one JSON object.")
    boolean json;

    @Option(names = "--dry-run", description = "Say what would be backed up, and write nothing.")
    boolean dryRun;

    @Override
    public String whatIsLeft() {
        return ": there is no new backup. What was stored stays in the repositories, and the next `tidemark backup` continues with it";
    }

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        requireFitting();
        ClusterSettings cluster = context.cluster();
        return Mono.usingWhen(
                new OpenedRepositories(context, cluster, (repository, why) -> leftOut(context, repository, why)).open(),
                opened -> {
                    BackupOperation backup = new BackupOperation(
                            context,
                            cluster,
                            opened,
                            spill(System.getenv().get("TMPDIR")),
                            new BackupOperation.Wish(
                                    full ? BackupKind.FULL : BackupKind.INCREMENTAL,
                                    null,
                                    force ? BackupParts.Rivals.IGNORED : BackupParts.Rivals.RESPECTED));
                    Path source = directory;
                    return source == null
                            ? online(context, backup, opened)
                            : stopped(
                                    context,
                                    backup,
                                    opened,
                                    context.workingDirectory().resolve(source));
                },
                OpenedRepositories::close);
    }

    private static void leftOut(CommandContext context, String repository, Throwable why) {
        context.console()
                .err()
                .println("WARNING: repository \"" + repository + "\" is left out: "
                        + Printable.of(String.valueOf(why.getMessage())));
    }

    private static Path spill(@Nullable String configured) {
        return configured == null ? TemporaryDirectory.writable() : Path.of(configured);
    }

    private void requireFitting() {
        if (directory != null && (checkpoint != null || maxRate != null || timeline != null || read != null)) {
            throw new UsageError(
                    "--checkpoint, --max-rate, --read and --timeline are for a running server, and have no effect with --from-directory");
        }
    }

    private Mono<ExitCode> online(CommandContext context, BackupOperation backup, List<Repository> opened) {
        OnlineBackup.Request request = asked(context.configuration().backup());
        if (dryRun) {
            return backup.plan(request).map(plan -> {
                report(
                        context,
                        OnlineReport.json(plan, opened),
                        OnlineReport.text(plan, opened),
                        context.console().out());
                return ExitCode.DONE;
            });
        }
        return shown(context, opened, progress -> backup.run(request, progress));
    }

    private Mono<ExitCode> stopped(
            CommandContext context, BackupOperation backup, List<Repository> opened, Path source) {
        if (dryRun) {
            return backup.plan(source).map(plan -> {
                report(
                        context,
                        BackupReport.json(plan, opened),
                        BackupReport.text(plan, opened),
                        context.console().out());
                return ExitCode.DONE;
            });
        }
        return shown(context, opened, progress -> backup.run(source, progress));
    }

    private Mono<ExitCode> shown(
            CommandContext context,
            List<Repository> opened,
            Function<Progress, Mono<BackupOperation.Finished>> running) {
        ProgressLine progress = new ProgressLine("backup", context.console(), context.clock(), context.cpu());
        return progress.shownDuring(running.apply(progress))
                .delayUntil(finished ->
                        hold ? held(context, opened, finished.result().header().label()) : Mono.empty())
                .map(finished -> told(context, finished));
    }

    private static Mono<Void> held(CommandContext context, List<Repository> opened, BackupLabel label) {
        ExpireOperation expire = new ExpireOperation(context, context.cluster());
        return Flux.fromIterable(opened)
                .transform(inTurn(repository -> sequential(() -> expire.hold(repository, label)), 1))
                .then()
                .onErrorMap(why -> new StoreFailed(
                        "backup " + label + " is stored, but could not be held: " + why.getMessage(),
                        "try again: tidemark expire --hold " + label));
    }

    private static TimelineId timeline(String text) {
        if (!text.matches("[1-9][0-9]{0,9}") || Long.parseLong(text) > 0xFFFFFFFFL) {
            throw new UsageError("--timeline '" + text + "', expected a number, as in pg_controldata's output");
        }
        return TimelineId.of(Long.parseLong(text));
    }

    private OnlineBackup.Request asked(BackupDefaults configured) {
        BackupDefaults asked = checkpoint == null ? configured : configured.withCheckpoint(checkpoint);
        asked = maxRate == null ? asked : asked.withMaxRate(maxRate);
        asked = read == null ? asked : asked.withReading(read);
        return BackupOperation.request(asked, timeline == null ? null : timeline(timeline));
    }

    private void report(CommandContext context, JsonObject object, List<String> text, PrintStream lines) {
        if (json) {
            context.console().out().println(object);
        } else {
            text.forEach(lines::println);
        }
    }

    private ExitCode told(CommandContext context, BackupOperation.Finished finished) {
        BackupResult result = finished.result();
        JsonObject object = BackupReport.json(result);
        object.addProperty("held", hold);
        object.add("expiry", JsonParser.parseString(Json.of(ExpireText.json(finished.expiry()))));
        object.add("requests", TrafficJson.of(context.traffic()));
        List<String> text = new ArrayList<>(BackupReport.text(result));
        text.addAll(ExpireText.lines(finished.expiry()));
        report(
                context,
                object,
                text,
                context.console().report(needsAPerson(finished) ? Weight.NEEDS_A_PERSON : Weight.GOOD));
        finished.requireGood();
        return ExitCode.DONE;
    }

    private static boolean needsAPerson(BackupOperation.Finished finished) {
        return !finished.isGood()
                || !finished.result().dropped().isEmpty()
                || finished.expiry().stream().anyMatch(ExpireText::needsAPerson);
    }
}
