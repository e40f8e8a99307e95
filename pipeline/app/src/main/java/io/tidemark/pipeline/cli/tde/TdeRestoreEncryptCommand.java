package io.tidemark.pipeline.cli.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.tools.wrapper.RestoreWrapper;
import io.tidemark.pipeline.tools.wrapper.RestoreWrapper.Answer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "restore-encrypt",
        description = "Takes plain WAL from another restore command and encrypts it with the server's keys. It replaces"
                + " pg_tde_restore_encrypt, and takes the same arguments. The command writes into a pipe. Exits with 1, which"
                + " makes PostgreSQL end its recovery, only if the command has failed by itself and has written nothing. Exits"
                + " with 205, which stops the server, after any other failure.",
        footer = {"restore_command = 'tidemark tde restore-encrypt %%f %%p \"cp /archive/%%%%f %%%%p\"'"})
final class TdeRestoreEncryptCommand implements Verb {
    @Mixin
    TdeWrapperOptions options = new TdeWrapperOptions();

    @Override
    public ExitCode run(CommandContext context) {
        RestoreWrapper wrapper = new RestoreWrapper(
                options.conversion(context),
                options.command(),
                options.plaintext(context),
                context.site().random(),
                context.files(),
                context.site().events());
        return await(wrapper.run(options.file(context))) == Answer.RESTORED ? ExitCode.DONE : ExitCode.ABSENT;
    }
}
