package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.daemon.RunningDaemon;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import picocli.CommandLine.Command;

/** {@code daemon stop}: ends the running daemon in good order. */
@Command(
        name = "stop",
        description =
                "Stops this user's daemon, and waits until it has exited. Nothing is lost: commands do their own work,"
                        + " and start another one in the background unless daemon.start is never.",
        footer = "tidemark daemon stop")
final class DaemonStopCommand implements Verb {
    @Override
    public ExitCode run(CommandContext context) {
        boolean ran = new RunningDaemon(SocketPlace.allOfThisProcess(System.getenv()), context.files()).stop();
        context.console().report(Weight.GOOD).println(ran ? "stopped" : "no daemon runs for this user");
        return ExitCode.DONE;
    }
}
