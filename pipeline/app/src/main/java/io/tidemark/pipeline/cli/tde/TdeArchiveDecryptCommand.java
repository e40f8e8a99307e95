package io.tidemark.pipeline.cli.tde;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.PassedOn;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.tools.wrapper.ArchiveWrapper;
import io.tidemark.pipeline.tools.wrapper.CommandEnded;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "archive-decrypt",
        description =
                "Passes decrypted WAL to another archive command. It replaces pg_tde_archive_decrypt, and takes the same"
                        + " arguments. The segment is checked first; the command reads it from a pipe, so that it is never on a disk"
                        + " unencrypted. Exits with the command's own code, but never with 0 unless it has read everything, and"
                        + " never above 125.",
        footer = {"archive_command = 'tidemark tde archive-decrypt %%f %%p \"cp %%%%p /archive/%%%%f\"'"})
final class TdeArchiveDecryptCommand implements Verb {
    @Mixin
    TdeWrapperOptions options = new TdeWrapperOptions();

    @Override
    public ExitCode run(CommandContext context) {
        ArchiveWrapper wrapper = new ArchiveWrapper(
                options.conversion(context),
                options.command(),
                options.plaintext(context),
                context.files(),
                context.site().events());
        try {
            awaitDone(wrapper.run(options.file(context)));
        } catch (CommandEnded ended) {
            throw new PassedOn(ended.status());
        }
        return ExitCode.DONE;
    }
}
