package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.tools.tde.WalConversion;
import io.tidemark.pipeline.tools.wrapper.Plaintext;
import io.tidemark.pipeline.tools.wrapper.RequestedFile;
import io.tidemark.pipeline.tools.wrapper.WrappedCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The parameters of {@code tde archive-decrypt} and {@code tde restore-encrypt}, in the order of Percona's wrappers. */
final class TdeWrapperOptions {
    @Parameters(index = "0", paramLabel = "%f", description = "The file's name, as PostgreSQL gives it.")
    String name = "";

    @Parameters(index = "1", paramLabel = "%p", description = "Its path, as PostgreSQL gives it.")
    String path = "";

    @Parameters(
            index = "2",
            paramLabel = "COMMAND",
            description = "For the shell; %%f and %%p in it are replaced, %%%% is a percent sign.")
    String command = "";

    @Option(
            names = "--pg-tde",
            paramLabel = "DIR",
            description = "The server's pg_tde directory, if neither the working directory nor %%p leads to it.")
    @Nullable
    String pgTde;

    @Option(
            names = "--allow-plaintext-file",
            description =
                    "Give the command the plain segment in a file instead of a pipe. The file is in memory (/dev/shm) if there "
                            + "is such a place, only its owner can read it, and it is removed at once; a kill -9 leaves it behind. WAL that no range of the server's keys covers then stays "
                            + "plain.")
    boolean allowPlaintextFile;

    @Mixin
    TdeKeysOption keys = new TdeKeysOption();

    RequestedFile file(CommandContext context) {
        return new RequestedFile(name, path, context.workingDirectory().resolve(path));
    }

    WrappedCommand command() {
        return new WrappedCommand(command);
    }

    Plaintext plaintext(CommandContext context) {
        if (allowPlaintextFile) {
            context.console().remark(name + " is in a file, unencrypted, while the command runs");
        }
        return allowPlaintextFile ? Plaintext.IN_A_FILE : Plaintext.IN_A_PIPE;
    }

    WalConversion conversion(CommandContext context) {
        String named = pgTde;
        Path directory = named == null
                ? dataDirectory(context).resolve("pg_tde")
                : context.workingDirectory().resolve(named).normalize();
        return new WalConversion(keys.directory(context, directory), context.files());
    }

    /** Returns the data directory. PostgreSQL runs its commands there. Other callers pass a path that lies in it. */
    private Path dataDirectory(CommandContext context) {
        Path given = file(context).path().normalize();
        Path walDirectory = given.getParent();
        Path parent = walDirectory == null ? null : walDirectory.getParent();
        if (isDataDirectory(context.workingDirectory())) {
            return context.workingDirectory();
        }
        if (parent != null && isDataDirectory(parent)) {
            return parent;
        }
        throw new UsageError(
                "neither the working directory nor " + given
                        + " tells where the data directory is, in which pg_tde has its keys",
                "--pg-tde DIR");
    }

    private static boolean isDataDirectory(Path place) {
        return Files.exists(place.resolve(PgControl.PATH));
    }
}
