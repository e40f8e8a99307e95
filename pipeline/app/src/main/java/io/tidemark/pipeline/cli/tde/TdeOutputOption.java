package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.tools.tde.Destination;
import picocli.CommandLine.Option;

/** The option for the place where decrypted or encrypted data is written. */
final class TdeOutputOption {
    @Option(
            names = {"--out", "--output"},
            paramLabel = "FILE|-",
            description =
                    "A new file, which only its owner can read; - for standard output, which is the default. Nothing is "
                            + "written before the whole content has been checked.")
    String output = "-";

    Destination destination(CommandContext context) {
        if (!output.equals("-")) {
            return Destination.newFile(
                    context.workingDirectory().resolve(output).normalize(),
                    context.site().random(),
                    context.files());
        }
        if (context.console().outIsTerminal()) {
            throw new UsageError("the output is binary data, and standard output is a terminal", "--output FILE");
        }
        return Destination.stream(context.console().out().verbatim(), context.files());
    }
}
