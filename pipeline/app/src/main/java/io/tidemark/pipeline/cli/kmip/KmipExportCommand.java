package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.tools.kmip.KeyFetch.How;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "export",
        description =
                "Does the same as kmip get, but with the operation Export of KMIP 2.1. Some servers (Cosmian KMS) "
                        + "return a deactivated key only in this way. Not every server has Export.",
        footer = {"tidemark kmip export --name revoked-by-mistake --reveal /root/revoked-by-mistake.key"})
final class KmipExportCommand implements Verb {
    @Mixin
    KmipFetchText fetch = new KmipFetchText();

    @Override
    public ExitCode run(CommandContext context) {
        return fetch.run(context, "kmip export", How.EXPORT);
    }
}
