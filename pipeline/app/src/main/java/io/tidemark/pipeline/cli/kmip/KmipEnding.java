package io.tidemark.pipeline.cli.kmip;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.workflow.keys.KeyRetirement;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
            KeyRetirement.@Nullable Revocation revocation) {
        if (yes && dryRun) {
            throw new UsageError(command + ": either --yes or --dry-run");
        }
        KeyLookup.Choice choice = key.choice(command);
        KmipService service = server.service(context);
        Entry entry = await(new KeyLookup(service).one(choice));
        ProgressLine progress = new ProgressLine(
                "keys audit", context.console(), context.clock(), context.site().cpu());
        KeyRetirement plan = progress.shownDuring(() -> KeyRetirement.plan(
                context.site(), new KeyRetirement.Request(service, entry, revocation, unused, evenIfNeeded), progress));
        plan.accepted()
                .forEach(need -> context.console().err().println("tidemark: warning: " + Printable.of(need.text())));
        KmipChange change = new KmipChange(service.provider(), state, entry, consequences);
        (yes ? change.done(plan.run()) : change).print(context.console(), json);
        if (!yes && !dryRun) {
            throw new UsageError(
                    "nothing was changed: " + command + " asks first", "add --yes to do what the plan says");
        }
        return ExitCode.DONE;
    }
}
