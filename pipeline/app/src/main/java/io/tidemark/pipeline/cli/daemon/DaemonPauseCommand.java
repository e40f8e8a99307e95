package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.daemon.schedule.JobPause;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code daemon pause}. A pause always has an end, so that it cannot be forgotten. */
@Command(
        name = "pause",
        description =
                "Lets the service on this host start no scheduled job of a cluster for some time. Archiving, streaming and a job that is running go on.",
        footer = {"tidemark daemon pause 4h", "tidemark daemon pause off"})
final class DaemonPauseCommand implements Verb {
    @Parameters(paramLabel = "TIME|off", description = "How long, such as 90m or 2d. 'off' ends the pause.")
    String time = "";

    @Override
    public ExitCode run(CommandContext context) {
        boolean ends = time.equals("off");
        Instant end = ends
                ? Instant.EPOCH
                : context.clock()
                        .instant()
                        .plus(DurationOption.read("the pause", time))
                        .truncatedTo(ChronoUnit.SECONDS);
        JobPause.of(context.site(), context.cluster()).endAt(end);
        context.console()
                .out()
                .println("the jobs of cluster " + context.cluster().name()
                        + (ends ? " run again" : " are paused until " + HostTime.exact(end))
                        + "; `tidemark daemon status` shows their next times within 10 seconds");
        return ExitCode.DONE;
    }
}
