package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.extras.kmip.KeyLifecycle;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The options of commands that end the use of a key. They only print a plan unless {@code --yes} is given. */
final class KmipPlanOption {
    @Option(names = "--yes", description = "Do what the plan says.")
    boolean yes;

    @Option(names = "--dry-run", description = "Print the plan and change nothing.")
    boolean dryRun;

    @Option(
            names = "--unused",
            description = "Confirm that no keyset needs the key: `tidemark keys status` shows its identifier in no "
                    + "repository. Necessary for keys that --create-keys has left over.")
    boolean unused;

    /** Returns the key, unless a keyset needs it or may need it. */
    Mono<Entry> spared(KeyLifecycle change, CommandContext context, Entry key, String command) {
        return change.requireNoRecipient(context.configuration().keys(), context::kmip, key, command)
                .then(Mono.defer(() -> unused ? Mono.empty() : change.requireNotLeftOver(key, command)))
                .thenReturn(key);
    }

    void require(String command) {
        if (yes && dryRun) {
            throw new UsageError(command + ": either --yes or --dry-run");
        }
    }

    /** Ends the command after the plan was printed. Without {@code --dry-run} this is an error that names {@code --yes}. */
    ExitCode asked(String command) {
        if (!dryRun) {
            throw new UsageError(
                    "nothing was changed: " + command + " asks first", "say --yes to do what the plan says");
        }
        return ExitCode.DONE;
    }
}
