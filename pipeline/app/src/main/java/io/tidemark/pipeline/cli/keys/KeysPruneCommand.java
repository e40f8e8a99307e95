package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.keyset.KeysetPruning;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code keys prune}: deletes old generations of the keyset. */
@Command(
        name = "prune",
        description =
                "Deletes old keyset generations, if all repositories have the current one. It removes no key from the keyset,"
                        + " and re-encrypts nothing.",
        footer = {"tidemark keys prune --dry-run", "tidemark keys prune --yes"})
final class KeysPruneCommand implements Verb {
    @Option(names = "--yes", description = "Delete what the plan says.")
    boolean yes;

    @Option(names = "--dry-run", description = "Print the plan and delete nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Print one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        if (yes && dryRun) {
            throw new UsageError("keys prune: either --yes or --dry-run");
        }
        KeysetPruning.Pruned pruned =
                new KeysOperation(context.site(), context.cluster()).prune(yes ? RunMode.APPLY : RunMode.DRY_RUN);
        if (json) {
            context.console().out().json(new Result(yes, pruned));
        } else {
            print(
                    yes
                            ? context.console().report(Weight.GOOD)
                            : context.console().out(),
                    pruned);
        }
        if (!yes && !dryRun && !pruned.deletions().isEmpty()) {
            throw new UsageError("nothing was deleted: keys prune asks first", "add --yes to delete what is listed");
        }
        return ExitCode.DONE;
    }

    private void print(Output out, KeysetPruning.Pruned pruned) {
        if (pruned.deletions().isEmpty()) {
            out.println("nothing to prune: generation " + pruned.kept() + " is the only one");
            return;
        }
        for (KeysetPruning.Deletion deletion : pruned.deletions()) {
            out.println((yes ? "deleted " : "to delete ") + "generation " + deletion.generation() + " in repository \""
                    + deletion.repository() + "\"");
        }
        out.println("kept generation " + pruned.kept());
        out.println(
                "recipients that only the old generations had can no longer open the keyset, but still everything that they");
        out.println("have copied: no key was removed from the keyset, and nothing was re-encrypted");
    }

    private record Result(boolean deleted, @Json.Inline KeysetPruning.Pruned pruned) {}
}
