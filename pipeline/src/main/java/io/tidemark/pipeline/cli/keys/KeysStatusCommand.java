package io.tidemark.pipeline.cli.keys;

import static io.tidemark.pipeline.control.Await.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.keys.GenerationProblem;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/** The command {@code keys status}: shows the generations of the keyset, which one is current, and who can open it. */
@Command(
        name = "status",
        description =
                "The keyset generations of each repository: which one is used, who can open it, and which ones cannot be"
                        + " used and why.",
        footer = "tidemark keys status --json")
public final class KeysStatusCommand implements Verb {
    @Option(names = "--json", description = "One JSON object a repository and line.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        return new KeysetStatus(context.keysets(cluster))
                .of(KeysCommand.roots(context, cluster))
                .collectList()
                .map(roots -> {
                    ExitCode worst = ExitCode.DONE;
                    int newest = roots.stream()
                            .mapToInt(KeysetStatus.Root::used)
                            .max()
                            .orElse(0);
                    for (KeysetStatus.Root root : roots) {
                        if (json) {
                            context.console().out().println(json(root));
                        } else {
                            print(context.console().out(), root, newest);
                        }
                        worst = ExitCode.first(worst, code(root, newest));
                    }
                    return worst;
                });
    }

    private static ExitCode code(KeysetStatus.Root root, int newest) {
        Throwable failure = root.failure();
        if (failure != null) {
            return ExitCode.of(failure);
        }
        boolean bad = root.generations().stream().anyMatch(KeysetStatus::isBad)
                || !root.problems().isEmpty()
                || root.remembered() > root.used()
                || root.used() < newest;
        return bad ? ExitCode.INTEGRITY : ExitCode.DONE;
    }

    private static void print(PrintStream out, KeysetStatus.Root root, int newest) {
        out.println("repository \"" + root.name() + "\"  " + Printable.of(root.location()));
        if (root.uuid() != null) {
            out.println("  cluster     " + root.uuid());
        }
        if (root.root() != null) {
            out.println("  root        " + root.root());
        }
        if (root.used() > 0) {
            out.println("  used        generation " + root.used() + ", opened by " + root.openedBy());
        }
        for (GenerationStatus status : root.generations()) {
            out.println("  generation  " + status.number() + "  " + text(status));
            Generation generation = status.generation();
            if (generation != null && status.number() == root.used()) {
                generation
                        .recipients()
                        .forEach(recipient -> out.println("    opened by " + RecoverySheet.describe(recipient)));
            }
        }
        Throwable failure = root.failure();
        if (failure != null) {
            out.println("  " + Printable.of(ErrorText.inOneLine(failure)));
        } else if (root.remembered() > root.used()) {
            out.println("  this node has used generation " + root.remembered()
                    + ": a higher one was deleted or rolled back");
        } else if (root.used() < newest) {
            out.println("  another repository has generation " + newest + ": `tidemark keys rotate` completes it");
        }
    }

    private static String text(GenerationStatus status) {
        Generation generation = status.generation();
        GenerationProblem problem = status.problem();
        return generation == null
                ? "does not count: " + Printable.of(problem == null ? "" : problem.what())
                : status.keys() + (status.keys() == 1 ? " key" : " keys") + ", made "
                        + UtcTime.format(generation.created());
    }

    private static JsonObject json(KeysetStatus.Root root) {
        JsonObject json = new JsonObject();
        json.addProperty("repository", root.name());
        json.addProperty("location", root.location());
        json.addProperty("cluster", root.uuid());
        json.addProperty("root", root.root());
        json.addProperty("used", root.used());
        json.addProperty("remembered", root.remembered());
        json.add("generations", generations(root.generations()));
        Throwable failure = root.failure();
        if (failure != null) {
            json.addProperty("error", String.valueOf(failure.getMessage()));
        }
        return json;
    }

    private static JsonArray generations(List<GenerationStatus> statuses) {
        JsonArray all = new JsonArray();
        for (GenerationStatus status : statuses) {
            JsonObject one = new JsonObject();
            one.addProperty("generation", status.number());
            Generation generation = status.generation();
            GenerationProblem problem = status.problem();
            if (generation != null) {
                one.addProperty("keys", status.keys());
                one.addProperty("created", UtcTime.format(generation.created()));
                one.addProperty("commitment", generation.commitment());
                one.add("recipients", RecoverySheet.json(generation.recipients()));
            } else if (problem != null) {
                one.addProperty("problem", problem.kind().name().toLowerCase(Locale.ROOT));
                one.addProperty("what", problem.what());
            }
            all.add(one);
        }
        return all;
    }
}
