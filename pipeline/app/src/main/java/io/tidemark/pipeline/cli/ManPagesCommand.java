package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code man-pages}: writes the manual pages. Hidden, because only the build and the packages use it. */
@Command(name = "man-pages", hidden = true, description = "Writes the manual pages of all commands into a directory.")
final class ManPagesCommand implements Verb {
    @Parameters(
            paramLabel = "DIR",
            description = "The directory, such as share/man/man1; it is created if it is missing.")
    Path directory = Path.of("");

    @Override
    public ExitCode run(CommandContext context) {
        write(context.workingDirectory().resolve(directory));
        return ExitCode.DONE;
    }

    private static void write(Path directory) {
        List<CommandSpec> commands =
                ManPage.all(Commands.commandLine().getCommandSpec()).toList();
        try {
            Files.createDirectories(directory);
            for (CommandSpec command : commands) {
                Files.writeString(
                        directory.resolve(ManPage.name(command) + ".1"),
                        new ManPage(command, ProductVersion.text()).text());
            }
        } catch (IOException e) {
            throw new UsageError("manual pages cannot be written into " + directory + ": " + e, e);
        }
    }
}
