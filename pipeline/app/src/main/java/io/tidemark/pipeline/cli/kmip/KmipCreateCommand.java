package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.tools.kmip.KeyCreation;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "create",
        description = "Asks the server to create a key for encryption and decryption.",
        footer = {
            "tidemark kmip create --name tidemark-prod --activate",
            "tidemark kmip create --name pg-principal --length 128 --dry-run"
        })
final class KmipCreateCommand implements Verb {
    private static final int SHORT_BITS = 128;
    private static final int LONG_BITS = 256;

    @Mixin
    KmipMadeText made = new KmipMadeText();

    @Option(names = "--algorithm", paramLabel = "NAME", description = "The algorithm; only aes is possible.")
    String algorithm = "aes";

    @Option(names = "--length", paramLabel = "BITS", description = "128 or 256 (default: 256).")
    int length = LONG_BITS;

    @Override
    public ExitCode run(CommandContext context) {
        if (!algorithm.toLowerCase(Locale.ROOT).equals("aes")) {
            throw new UsageError("--algorithm: expected aes");
        }
        if (length != SHORT_BITS && length != LONG_BITS) {
            throw new UsageError("--length: expected 128 or 256, the lengths that pg_tde and Tidemark use");
        }
        KmipService service = made.server.service(context);
        return made.tell(
                context, service, new KeyCreation(service, made.then(), made.mode()).create(made.name(), length));
    }
}
