package io.tidemark.pipeline.cli.kmip;

import io.tidemark.crypto.keyset.KeyFile;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.kmip.GivenKey;
import io.tidemark.pipeline.tools.kmip.KeyCreation;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "register",
        description =
                "Stores a key from a file at the server, as pg_tde stores its own. The file must be readable only by its owner.",
        footer = {"tidemark kmip register --name pg-principal --key-file /root/pg-principal.key"})
final class KmipRegisterCommand implements Verb {
    @Mixin
    KmipMadeText made = new KmipMadeText();

    @Option(
            names = "--key-file",
            required = true,
            paramLabel = "FILE",
            description = "The key: 16 or 32 bytes, or the same as hexadecimal digits or base64. A file of exactly 32 "
                    + "characters is read as 32 bytes, as in a key provider.")
    @Nullable
    Path keyFile;

    @Override
    public ExitCode run(CommandContext context) {
        if (keyFile == null) {
            throw new UsageError("kmip register needs --key-file FILE");
        }
        KmipService service = made.server.service(context);
        Path file = context.workingDirectory().resolve(keyFile).normalize();
        if (GivenKey.isOfDigits(file)) {
            context.console()
                    .err()
                    .println("tidemark: warning: key file " + Printable.of(file.toString()) + " " + KeyFile.OF_DIGITS);
        }
        return made.tell(
                context, service, new KeyCreation(service, made.then(), made.mode()).register(made.name(), file));
    }
}
