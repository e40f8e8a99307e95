package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.daemon.RunningDaemon;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code daemon status}: prints what the running daemon reports about itself. */
@Command(
        name = "status",
        description =
                "Shows the state of this user's daemon: waiting WAL, throughput, the last errors, and when pg_wal would be"
                        + " full. Exits with 0 even if no daemon runs, and with 10 if one runs but does not answer.",
        footer = {"tidemark daemon status", "tidemark daemon status --json"})
final class DaemonStatusCommand implements Verb {
    @Option(names = "--json", description = "One JSON object; \"running\" says whether there is a daemon.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        Output out = context.console().out();
        RunningDaemon daemon = new RunningDaemon(SocketPlace.allOfThisProcess(System.getenv()), context.files());
        if (!(json
                ? daemon.statusAsJson(out.verbatim()::println)
                : daemon.status(line -> out.println(Printable.of(line))))) {
            out.println(
                    json
                            ? Json.of(Map.of("running", false))
                            : "no daemon runs for this user: each command does its own work");
        }
        return ExitCode.DONE;
    }
}
