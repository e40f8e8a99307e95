package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.GlobalOptions;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.command.Workbench;
import io.tidemark.pipeline.config.reading.ConfigurationReader;
import io.tidemark.pipeline.daemon.schedule.ScheduledJob;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import reactor.core.publisher.Mono;

/** {@code scheduled-backup}: the process in which the service takes one backup. Hidden, because only the service starts it. */
@Command(
        name = ScheduledBackupCommand.NAME,
        hidden = true,
        description = "Takes one scheduled backup for the service, which starts this command itself.")
public final class ScheduledBackupCommand implements Verb {
    static final String NAME = "scheduled-backup";

    /** Returns the command line with which a service starts this command. The child inherits variables and directory. */
    static List<String> words(Workbench service) {
        GlobalOptions options = service.options();
        List<String> words =
                new ArrayList<>(List.of(service.installation().launcher().toString(), NAME));
        if (options.config() != null) {
            // The child does not read the file. The option shows in the list of processes whose backup this is.
            words.addAll(List.of("--config", options.config()));
        }
        options.set().forEach(assignment -> words.addAll(List.of("--set", assignment)));
        return words;
    }

    @Override
    public Mono<ExitCode> run(Workbench bench) {
        GlobalOptions options = bench.options();
        return new ScheduledJob(bench.engine(), System.in, bench.console().out())
                .run(
                        options.cluster(),
                        file -> ConfigurationReader.readAgain(
                                        file, options.set(), System.getenv(), bench.workingDirectory())
                                .configuration())
                .thenReturn(ExitCode.DONE);
    }
}
