package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Choice;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.tools.kmip.KeyLifecycle;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "activate",
        description =
                "Makes a pre-active key active, so that the server can encrypt and decrypt with it. pg_tde does not need this,"
                        + " and is not affected. An active key has to be revoked before it can be destroyed.",
        footer = {"tidemark kmip activate --name tidemark-prod"})
final class KmipActivateCommand implements Verb {
    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Mixin
    KmipKeyOption key = new KmipKeyOption();

    @Option(names = "--dry-run", description = "Print the plan and change nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        Choice choice = key.choice("kmip activate");
        KmipService service = server.service(context);
        Entry entry = await(new KeyLookup(service).one(choice));
        KmipChange change = new KmipChange(
                service.provider(),
                "activated",
                entry,
                List.of("the server can then encrypt and decrypt with it; pg_tde goes on as before"));
        (dryRun ? change : change.done(new KeyLifecycle(service).activate(entry))).print(context.console(), json);
        return ExitCode.DONE;
    }
}
