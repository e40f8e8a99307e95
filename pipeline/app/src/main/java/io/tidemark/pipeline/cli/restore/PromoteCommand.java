package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.archive.promotion.Promotion;
import io.tidemark.pipeline.archive.standby.StandbyOptions.WithoutArchive;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.DurationOption;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code promote}. */
@Command(
        name = "promote",
        header = "Promotes a standby after it has replayed the last archived commit.",
        description =
                "Waits until the standby on this host has replayed the last commit that a required repository has, and then promotes it. It resumes"
                        + " a paused replay, and sets recovery_min_apply_delay to 0. If it refuses, the standby keeps running. Stop the old primary first.",
        footer = {"tidemark promote", "tidemark promote --standby --prepare-only"})
public final class PromoteCommand implements Verb {
    @Option(names = "--standby", description = "Go on if a repository cannot be read, as archive-get --standby does.")
    boolean standby;

    @Option(
            names = "--force",
            description =
                    "Promote even if commits are missing, and say which. Also ends the wait of an earlier promotion.")
    boolean force;

    @Option(names = "--prepare-only", description = "Do everything but the promotion itself: Patroni's pre_promote.")
    boolean prepareOnly;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "Give up when replay has stood still for this long. Default: 60s.")
    String timeout = "60s";

    @Option(names = "--json", description = "Print the result as JSON.")
    boolean json;

    @Override
    public Duration timeToCleanUp() {
        return Duration.ofSeconds(20);
    }

    @Override
    public String whatIsLeft() {
        return ": if the server has got the request already, only a restart cancels its promotion";
    }

    @Override
    public ExitCode run(CommandContext context) {
        Promotion.Order order = new Promotion.Order(
                standby ? WithoutArchive.GO_ON : WithoutArchive.WAIT,
                force,
                prepareOnly,
                DurationOption.read("--timeout", timeout));
        Promotion.Result result = new Promotion(
                        context.site(),
                        context.cluster(),
                        order,
                        line -> context.console().err().println(Printable.of(line)))
                .run();
        if (json) {
            context.console().out().json(result);
            return ExitCode.DONE;
        }
        Output out = context.console().text();
        out.println((result.promoted() ? "promoted  at " : "ready     at ")
                + result.replayed()
                + (result.givenUp().isEmpty() ? ", with every commit of the required repositories" : ""));
        result.givenUp().forEach(words -> out.println("given up  " + Printable.of(words)));
        if (!result.givenUp().isEmpty()) {
            out.println(
                    "next      `tidemark check` counts the commits that were left out, and names the restore that has them");
        }
        return ExitCode.DONE;
    }
}
