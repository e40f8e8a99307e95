package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.tools.tde.KeyDirectory;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The option for the {@code pg_tde} directory whose keys are used. */
final class TdeDirectoryOption {
    @Option(
            names = "--pg-tde",
            required = true,
            paramLabel = "DIR",
            description = "The pg_tde directory of the server that wrote the data, or a copy of it.")
    String pgTde = "";

    @Mixin
    TdeKeysOption keys = new TdeKeysOption();

    KeyDirectory open(CommandContext context) {
        Path directory = context.workingDirectory().resolve(pgTde).normalize();
        return keys.directory(context, directory);
    }
}
