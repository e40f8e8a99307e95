package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.tools.kmip.KeyFetch.How;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "get",
        description = "Fetches a key, as pg_tde does, and shows what it is and its check value. Two keys are the same "
                + "if their check values are the same. If the server refuses because of the key's state, try kmip "
                + "export.",
        footer = {
            "tidemark kmip get --name tidemark-prod",
            "tidemark kmip get 6b7fd2ae-7f5a-4f0e-b0f9-2f0a8f5b1a11 --reveal /root/tidemark-prod.key"
        })
final class KmipGetCommand implements Verb {
    @Mixin
    KmipFetchText fetch = new KmipFetchText();

    @Override
    public ExitCode run(CommandContext context) {
        return fetch.run(context, "kmip get", How.GET);
    }
}
