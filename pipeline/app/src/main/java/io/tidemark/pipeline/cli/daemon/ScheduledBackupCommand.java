package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.daemon.schedule.ScheduledJob;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code scheduled-backup}: the process in which the service takes one backup, or as {@code scheduled-job} runs another job. Hidden, because only the service starts it. */
@Command(
        name = "scheduled-backup",
        aliases = "scheduled-job",
        hidden = true,
        description = "Takes one scheduled backup for the service, which starts this command itself.")
public final class ScheduledBackupCommand implements Verb {

    /** Returns the launcher and the options with which a service starts this command. The child inherits variables and directory. */
    static List<String> words(CommandContext service) {
        GlobalOptions options = service.options();
        List<String> words =
                new ArrayList<>(List.of(service.installation().launcher().toString()));
        if (options.config() != null) {
            // The child does not read the file. The option shows in the list of processes whose job this is.
            words.addAll(List.of("--config", options.config()));
        }
        options.set().forEach(assignment -> words.addAll(List.of("--set", assignment)));
        return words;
    }

    @Override
    public ExitCode run(CommandContext context) {
        GlobalOptions options = context.options();
        new ScheduledJob(context.site(), System.in, context.console().out().verbatim())
                .run(
                        options.cluster(),
                        file -> ConfigurationReader.readAgain(
                                file, options.set(), System.getenv(), context.workingDirectory()));
        return ExitCode.DONE;
    }
}
