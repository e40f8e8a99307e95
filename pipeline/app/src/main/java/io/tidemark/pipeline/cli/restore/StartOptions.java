package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.server.start.Recovered;
import io.tidemark.pipeline.server.start.ServerStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code restore} starts the server too. */
final class StartOptions {
    @Option(
            names = "--start",
            description =
                    "Start the server, show its replay, and end with 0 only when it has reached the target, no database is found unusable, and production archives.")
    boolean start;

    @Option(
            names = "--pg-bin",
            paramLabel = "DIR",
            description = "The directory of PostgreSQL's programs, if they are not found.")
    @Nullable
    String programs;

    @Option(
            names = "--port",
            paramLabel = "N",
            description =
                    "With --start: the server's port. Otherwise 5433 for a copy, and the configured one in the origin's place.")
    @Nullable
    Integer port;

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "With --start: where the server's output goes. Otherwise server.log in its data directory.")
    @Nullable
    String log;

    @Option(
            names = "--open-at-once",
            description =
                    "Let clients in without a check of indexes and partitions, even if this host has another version of their collation.")
    boolean opensAtOnce;

    /** Whether the server is only brought to its target, in private, and stopped again. */
    boolean briefly;

    ServerStart of(CommandContext context, RestoreRequest request, StartCommand command, ServerStart.Wishes wishes) {
        if (!start) {
            if (port != null || log != null) {
                throw new UsageError("--port and --log have no meaning without --start");
            }
            return new ServerStart(command, programs(context), null, null, ServerStart.Stay.ONLY_TO_CORRECT, wishes);
        }
        StandbyOptions.refuseIf(
                request.destination().standby() != null,
                "--start",
                "it waits for a target. The restore prints the command that starts the standby");
        if (request.destination().action() == Destination.Action.SHUTDOWN) {
            throw new UsageError(
                    "--start leaves the server running, and --action shutdown stops it", "give one of them");
        }
        if (port != null && (port < 1 || port > 65_535)) {
            throw new UsageError("--port " + port + ", expected 1 to 65535");
        }
        return new ServerStart(
                command,
                programs(context),
                port,
                log == null ? null : OptionText.path("--log", context.workingDirectory(), log),
                briefly ? ServerStart.Stay.UNTIL_PROMOTED : ServerStart.Stay.RUNNING,
                wishes);
    }

    ServerPrograms programs(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        Path chosen = programs == null
                ? cluster.rehearsal().programs()
                : OptionText.path("--pg-bin", context.workingDirectory(), programs);
        return new ServerPrograms(
                chosen, cluster.dataDirectory(), System.getenv().getOrDefault("PATH", ""));
    }

    static ServerStart.Means means(CommandContext context) {
        return ServerStart.Means.of(context.site(), context.cluster(), shown(context));
    }

    static ServerStart.Shown shown(CommandContext context) {
        return new ServerStart.Shown() {
            @Override
            public <T> T during(String what, Function<Progress, T> steps) {
                ProgressLine progress = new ProgressLine(
                        what, context.console(), context.clock(), context.site().cpu());
                return progress.shownDuring(() -> steps.apply(progress));
            }
        };
    }

    /** What {@code --json} prints if the restore itself was an earlier run's. */
    record Finished(boolean executed, ServerStart.Started started) {}

    void show(CommandContext context, Destination destination, ServerStart.Started started) {
        lines(started).forEach(line -> context.console().report(Weight.GOOD).println(Printable.of(line)));
        RestoreText.showArchiving(context, started);
        Output report = context.console().report(Weight.GOOD);
        if (started.resume() != null) {
            report.println(Printable.of("next        to correct and promote it: " + started.resume()));
        }
        if (started.start() != null && !briefly) {
            RestoreText.showStart(report, destination, started.start(), "needs no more recovery:");
        }
    }

    private List<String> lines(ServerStart.Started started) {
        Recovered recovered = started.recovered();
        List<String> lines = new ArrayList<>(List.of(
                "recovered   to the target, " + recovered.end() + ": " + Amounts.size(recovered.walBytes())
                        + " of WAL in " + Amounts.time(Duration.ofMillis(recovered.millis() + 500)),
                started.port() == null
                        ? "stopped     on timeline " + recovered.timeline()
                                + (briefly ? ", ready for Patroni" : ", ready for clients")
                        : "running     on port " + started.port()
                                + (recovered.timeline() == null
                                        ? ", paused and read-only"
                                                + (started.resume() == null
                                                        ? " until SELECT pg_catalog.pg_wal_replay_resume()"
                                                        : "")
                                        : ", read-write on timeline " + recovered.timeline())
                                + "; its output goes to " + started.log()));
        started.notes().forEach(note -> lines.add("note        " + note));
        return lines;
    }
}
