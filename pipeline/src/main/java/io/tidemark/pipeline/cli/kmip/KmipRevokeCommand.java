package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.kmip.message.operation.Revoke;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.extras.kmip.KeyLifecycle;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Choice;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

@Command(
        name = "revoke",
        description = "Ends the use of a key for good: it becomes deactivated or compromised. Servers may then refuse "
                + "to return it, and a pg_tde cluster that needs it does not start any more. Prints only a plan "
                + "without --yes.",
        footer = {
            "tidemark kmip revoke --name tidemark-2024 --reason superseded --dry-run",
            "tidemark kmip revoke --name tidemark-2024 --reason superseded --yes"
        })
final class KmipRevokeCommand implements Verb {
    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Mixin
    KmipKeyOption key = new KmipKeyOption();

    @Option(
            names = "--reason",
            required = true,
            paramLabel = "REASON",
            description =
                    "unspecified, key-compromise, ca-compromise, affiliation-changed, superseded, cessation-of-operation, "
                            + "privilege-withdrawn.")
    @Nullable
    String reason;

    @Option(names = "--message", paramLabel = "TEXT", description = "A remark for the server's records.")
    String message = "";

    @Mixin
    KmipPlanOption plan = new KmipPlanOption();

    @Option(names = "--json", description = "Report as one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        plan.require("kmip revoke");
        Choice choice = key.choice("kmip revoke");
        Revoke.Reason why = KmipWords.parse("--reason", Revoke.Reason.values(), reason == null ? "" : reason);
        KmipService service = server.service(context);
        KeyLookup lookup = new KeyLookup(service);
        KmipChangeText text = new KmipChangeText(service, "revoked", consequences(why));
        KeyLifecycle change = new KeyLifecycle(service, lookup);
        Mono<Entry> chosen = lookup.one(choice).flatMap(entry -> plan.spared(change, context, entry, "kmip revoke"));
        return chosen.flatMap(entry -> {
            if (!plan.yes) {
                text.plan(context.console(), json, entry);
                return Mono.fromCallable(() -> plan.asked("kmip revoke"));
            }
            return change.revoke(entry, why, message).map(changed -> {
                text.outcome(context.console(), json, changed);
                return ExitCode.DONE;
            });
        });
    }

    private static List<String> consequences(Revoke.Reason why) {
        boolean compromise = why == Revoke.Reason.KEY_COMPROMISE || why == Revoke.Reason.CA_COMPROMISE;
        return List.of(
                "it becomes " + (compromise ? "Compromised" : "Deactivated") + ", and no command makes it active again",
                "servers may refuse to return it (Cosmian KMS does this with deactivated keys): a pg_tde cluster "
                        + "that",
                "uses it does not start any more, nor does one that is restored from a backup made under it",
                "the key is not destroyed: if the server exports it, it still opens its data");
    }
}
