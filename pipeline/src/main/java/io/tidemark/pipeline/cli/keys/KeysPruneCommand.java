package io.tidemark.pipeline.cli.keys;

import static io.tidemark.pipeline.control.Await.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console.Weight;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.pipeline.maintenance.keyset.KeysetPruning;
import java.io.PrintStream;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The command {@code keys prune}: deletes old generations of the keyset. */
@Command(
        name = "prune",
        description =
                "Deletes old keyset generations, if all repositories have the current one. It removes no key from the"
                        + " keyset, and seals no object again.",
        footer = {"tidemark keys prune --dry-run", "tidemark keys prune --yes"})
final class KeysPruneCommand implements Verb {
    @Option(names = "--yes", description = "Delete what the plan says.")
    boolean yes;

    @Option(names = "--dry-run", description = "Print the plan and delete nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Report as one JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        if (yes && dryRun) {
            throw new UsageError("keys prune: either --yes or --dry-run");
        }
        ClusterSettings cluster = context.cluster();
        List<KeyRoot> roots = KeysCommand.roots(context, cluster);
        KeysetPruning pruning = new KeysetPruning(context.keysets(cluster));
        return (yes ? pruning.run(roots) : pruning.plan(roots)).map(pruned -> {
            if (json) {
                context.console().out().println(json(pruned));
            } else {
                print(
                        yes
                                ? context.console().report(Weight.GOOD)
                                : context.console().out(),
                        pruned);
            }
            if (!yes && !dryRun && !pruned.deletions().isEmpty()) {
                throw new UsageError(
                        "nothing was deleted: keys prune asks first", "say --yes to delete what is listed");
            }
            return ExitCode.DONE;
        });
    }

    private void print(PrintStream out, KeysetPruning.Pruned pruned) {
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
        out.println("have copied: no key was removed from the keyset, and no object was sealed again");
    }

    private JsonObject json(KeysetPruning.Pruned pruned) {
        JsonObject json = new JsonObject();
        json.addProperty("deleted", yes);
        json.addProperty("kept", pruned.kept());
        JsonArray deletions = new JsonArray();
        for (KeysetPruning.Deletion deletion : pruned.deletions()) {
            JsonObject one = new JsonObject();
            one.addProperty("repository", deletion.repository());
            one.addProperty("generation", deletion.generation());
            deletions.add(one);
        }
        json.add("generations", deletions);
        return json;
    }
}
