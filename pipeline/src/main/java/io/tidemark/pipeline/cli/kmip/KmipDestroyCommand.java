package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.extras.kmip.KeyLifecycle;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Choice;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

@Command(
        name = "destroy",
        description = "Destroys a key for good. Everything that only this key opens is lost: tables and WAL of pg_tde, "
                + "their backups, and repositories without another recipient. Prints only a plan without --yes.",
        footer = {
            "tidemark kmip destroy 6b7fd2ae-7f5a-4f0e-b0f9-2f0a8f5b1a11 --dry-run",
            "tidemark kmip destroy 6b7fd2ae-7f5a-4f0e-b0f9-2f0a8f5b1a11 --yes"
        })
final class KmipDestroyCommand implements Verb {
    private static final List<String> CONSEQUENCES = List.of(
            "nobody can restore the key; only a backup of the key server itself may still have it",
            "everything that only this key opens is lost: tables and WAL of pg_tde, all their backups, and",
            "repositories whose keyset has no other recipient and no recovery key",
            "servers do not destroy an active key: revoke it first");

    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Mixin
    KmipKeyOption key = new KmipKeyOption();

    @Mixin
    KmipPlanOption plan = new KmipPlanOption();

    @Option(names = "--json", description = "Report as one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        plan.require("kmip destroy");
        Choice choice = key.choice("kmip destroy");
        KmipService service = server.service(context);
        KeyLookup lookup = new KeyLookup(service);
        KmipChangeText text = new KmipChangeText(service, "destroyed", CONSEQUENCES);
        KeyLifecycle change = new KeyLifecycle(service, lookup);
        Mono<Entry> chosen = lookup.one(choice).flatMap(entry -> plan.spared(change, context, entry, "kmip destroy"));
        return chosen.flatMap(entry -> {
            if (!plan.yes) {
                text.plan(context.console(), json, entry);
                return Mono.fromCallable(() -> plan.asked("kmip destroy"));
            }
            return change.destroy(entry).map(changed -> {
                text.outcome(context.console(), json, changed);
                return ExitCode.DONE;
            });
        });
    }
}
