package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.extras.kmip.KeyLifecycle;
import io.tidemark.pipeline.extras.kmip.RecipientKeys;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options and steps of the commands that end the use of a key. They only print a plan unless {@code --yes} is given. */
final class KmipEnding {
    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Mixin
    KmipKeyOption key = new KmipKeyOption();

    @Option(names = "--yes", description = "Do what the plan says.")
    boolean yes;

    @Option(names = "--dry-run", description = "Print the plan and change nothing.")
    boolean dryRun;

    @Option(
            names = "--unused",
            description = "Confirm that no keyset needs the key: `tidemark keys status` shows its identifier in no "
                    + "repository. Necessary for keys that --create-keys has left over.")
    boolean unused;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    /** Prints only the plan without {@code --yes}; that is an error unless {@code --dry-run} asks for it. */
    ExitCode run(
            CommandContext context,
            String command,
            String state,
            List<String> consequences,
            BiFunction<KeyLifecycle, Entry, Optional<Entry>> step) {
        if (yes && dryRun) {
            throw new UsageError(command + ": either --yes or --dry-run");
        }
        KeyLookup.Choice choice = key.choice(command);
        KmipService service = server.service(context);
        Entry entry = await(new KeyLookup(service).one(choice));
        RecipientKeys recipients = new RecipientKeys(service, entry, command);
        recipients.requireNone(context.configuration().keys(), context.site()::kmip);
        if (!unused) {
            recipients.requireNotLeftOver();
        }
        KmipChange change = new KmipChange(service.provider(), state, entry, consequences);
        (yes ? change.done(step.apply(new KeyLifecycle(service), entry)) : change).print(context.console(), json);
        if (!yes && !dryRun) {
            throw new UsageError(
                    "nothing was changed: " + command + " asks first", "add --yes to do what the plan says");
        }
        return ExitCode.DONE;
    }
}
