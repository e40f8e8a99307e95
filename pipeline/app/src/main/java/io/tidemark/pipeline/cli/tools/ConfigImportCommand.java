package io.tidemark.pipeline.cli.tools;

import com.google.gson.annotations.SerializedName;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.repository.stage.NewFile;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.migration.Migration;
import io.tidemark.pipeline.tools.migration.MigrationResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code config import}: translates the configuration of pgBackRest, WAL-G or Barman, and lists the steps that are left to the
 * user.
 */
@Command(
        name = "import",
        description =
                "Translates the configuration of pgBackRest, WAL-G or Barman, and lists settings that have no counterpart. "
                        + "It recognises files by their content, and shows no secrets.",
        footer = {
            "tidemark config import /etc/pgbackrest/pgbackrest.conf /etc/postgresql/17/main/postgresql.conf",
            "tidemark config import /etc/wal-g.d/env --out /etc/tidemark/tidemark.yaml",
            "tidemark config import /etc/barman.conf > tidemark.yaml"
        })
public final class ConfigImportCommand implements Verb {
    private static final Path USUAL = Path.of("/etc/tidemark/tidemark.yaml");

    @Parameters(
            paramLabel = "FILE",
            arity = "0..*",
            description = "Settings of the other tool, or a directory with them; also postgresql.conf and patroni.yml.")
    List<Path> files = new ArrayList<>();

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Write the configuration into this new file instead of standard output.")
    @Nullable
    Path out;

    @Option(names = "--json", description = "One JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        Path file =
                out == null ? USUAL : context.workingDirectory().resolve(out).normalize();
        String archivePush =
                ShellWord.inServerCommand(context.installation().launcher().toString()) + " archive-push";
        MigrationResult migrated = new Migration(file, context.options().cluster(), archivePush)
                .of(files.stream().map(context.workingDirectory()::resolve).toList(), System.getenv());
        if (out != null) {
            NewFile.write(file, migrated.configuration());
        }
        print(context.console(), migrated, file, context.options().cluster());
        return ExitCode.DONE;
    }

    private void print(Console console, MigrationResult migrated, Path file, @Nullable String cluster) {
        if (json) {
            console.out().json(json(migrated));
        } else if (out == null) {
            console.out().verbatim().print(migrated.configuration());
            MigratedText.print(migrated, again(file, cluster), console.err());
        } else {
            console.out().println("wrote " + Printable.of(file.toString()));
            MigratedText.print(migrated, "", console.out());
        }
    }

    /** Returns the same command with {@code --out}, so that the configuration is written to its file. */
    private String again(Path file, @Nullable String cluster) {
        StringBuilder command = new StringBuilder("tidemark config import");
        files.forEach(one -> command.append(' ').append(ShellWord.of(one)));
        if (cluster != null) {
            command.append(" --cluster ").append(ShellWord.of(cluster));
        }
        return command.append(" --out ").append(ShellWord.of(file)).toString();
    }

    private record Result(
            String configuration,
            List<?> remarks,
            List<String> commands,
            @SerializedName("archive_commands") List<Map<String, String>> archiveCommands) {}

    private static Record json(MigrationResult migrated) {
        return new Result(
                migrated.configuration(),
                migrated.remarks(),
                migrated.commands(),
                migrated.archiveCommands().stream()
                        .map(line -> Map.of("place", line.place(), "archive_command", line.command()))
                        .toList());
    }
}
