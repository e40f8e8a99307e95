package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.engine.operation.upkeep.PrincipalKeyNeeds;
import io.tidemark.pipeline.engine.text.Printable;
import io.tidemark.pipeline.extras.kmip.KeyLifecycle;
import io.tidemark.pipeline.extras.kmip.RecipientKeys;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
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

    @Option(
            names = "--even-if-needed",
            description =
                    "Go on although a server, a standby or a restore with pg_tde needs the key, or may need it. Repository keys stay protected.")
    boolean evenIfNeeded;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    /** Prints only the plan without {@code --yes}; that is an error unless {@code --dry-run} asks for it. */
    ExitCode run(
            CommandContext context,
            String command,
            String state,
            List<String> consequences,
            Set<PrincipalKeyNeeds.Kind> refused,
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
        requireNotNeeded(context, recipients, evenIfNeeded ? Set.of() : refused);
        KmipChange change = new KmipChange(service.provider(), state, entry, consequences);
        (yes ? change.done(step.apply(new KeyLifecycle(service), entry)) : change).print(context.console(), json);
        if (!yes && !dryRun) {
            throw new UsageError(
                    "nothing was changed: " + command + " asks first", "add --yes to do what the plan says");
        }
        return ExitCode.DONE;
    }

    /** Fails for a need of these kinds, and warns of the others. */
    private static void requireNotNeeded(
            CommandContext context, RecipientKeys key, Set<PrincipalKeyNeeds.Kind> refused) {
        ProgressLine progress = new ProgressLine(
                "keys audit", context.console(), context.clock(), context.site().cpu());
        List<PrincipalKeyNeeds.Need> needs =
                progress.shownDuring(() -> PrincipalKeyNeeds.of(context.site(), key::hasName, progress));
        if (needs.stream().anyMatch(need -> refused.contains(need.kind()))) {
            throw new RefusedForSafety(
                    key.command() + " of " + key.key().id() + " is refused: "
                            + needs.stream().map(PrincipalKeyNeeds.Need::text).collect(Collectors.joining("; ")),
                    switch (needs.get(0).kind()) {
                                case LIVE ->
                                    "a server without its key does not start again: rotate to a new principal key first";
                                case EARLIER ->
                                    "wait until those backups have expired; `tidemark keys audit NAME` lists them";
                                case UNKNOWN ->
                                    "run this on the primary's host, when its standbys have caught up and all repositories answer";
                            }
                            + ". --even-if-needed accepts the loss");
        }
        needs.forEach(need -> context.console().err().println("tidemark: warning: " + Printable.of(need.text())));
    }
}
