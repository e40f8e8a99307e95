package io.tidemark.pipeline.cli.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.tools.tde.WalConversion.Coverage;
import io.tidemark.pipeline.tools.tde.WalConversion.Segment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "encrypt-wal",
        description =
                "Encrypts a plain WAL segment as a server with these keys would, byte for byte. Use it only for WAL of that server: "
                        + "if two different segments are encrypted with one key at one place, both can be read without the key.",
        footer = {"tidemark tde encrypt-wal 00000001000000000000000A --pg-tde pg_tde --output closed"})
final class TdeEncryptWalCommand implements Verb {
    @Mixin
    TdeSegmentOptions options = new TdeSegmentOptions();

    @Override
    public ExitCode run(CommandContext context) {
        Segment segment = options.segment(context);
        if (await(options.conversion(context).encrypt(segment, options.output.destination(context)))
                == Coverage.PLAIN) {
            context.console()
                    .remark(segment.name() + " stays plain, because it is in a range that the server does not encrypt");
        }
        return ExitCode.DONE;
    }
}
