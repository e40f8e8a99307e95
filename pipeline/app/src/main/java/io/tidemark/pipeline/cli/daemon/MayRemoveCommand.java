package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.workflow.loss.ServiceRemoval;
import picocli.CommandLine.Command;

/** {@code daemon may-remove}: the packages ask this before they stop the service for good. Hidden, because only their scripts run it. */
@Command(
        name = "may-remove",
        hidden = true,
        description = "Ends with 8 if commits would wait for ever without the service's receiver.")
final class MayRemoveCommand implements Verb {
    @Override
    public ExitCode run(CommandContext context) {
        new ServiceRemoval(context.site()).requireNoCommitWaits();
        return ExitCode.DONE;
    }
}
