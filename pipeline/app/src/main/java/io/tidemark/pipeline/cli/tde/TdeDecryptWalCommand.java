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
        name = "decrypt-wal",
        description =
                "Decrypts a WAL segment that a server with pg_tde wrote, for pg_waldump and other tools. Each page and each"
                        + " record is checked before anything is written. Exits with 4 if it is damaged or these are another server's"
                        + " keys, and with 5 if a key is missing or wrong.",
        footer = {
            "tidemark tde decrypt-wal 00000001000000000000000A --pg-tde pg_tde --output plain",
            "tidemark tde decrypt-wal f --name 00000001000000000000000A --pg-tde pg_tde > plain"
        })
final class TdeDecryptWalCommand implements Verb {
    @Mixin
    TdeSegmentOptions options = new TdeSegmentOptions();

    @Override
    public ExitCode run(CommandContext context) {
        Segment segment = options.segment(context);
        if (await(options.conversion(context).decrypt(segment, options.output.destination(context)))
                != Coverage.ENCRYPTED) {
            context.console().remark(segment.name() + " was plain already: no part of it is in an encrypted range");
        }
        return ExitCode.DONE;
    }
}
