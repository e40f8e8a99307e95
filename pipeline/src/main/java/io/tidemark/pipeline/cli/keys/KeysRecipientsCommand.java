package io.tidemark.pipeline.cli.keys;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.maintenance.keyset.KeysetRotation;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.maintenance.keyset.RecipientStandings;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

/**
 * The command {@code keys recipients}: shows who can open the keyset, compares that with the configuration, and can change it.
 */
@Command(
        name = "recipients",
        description =
                "Who can open the keyset of each repository, generation by generation, and whether keys.recipients names the "
                        + "same. To change it: edit keys.recipients, then run this with --apply.",
        footer = {"tidemark keys recipients --json", "tidemark keys recipients --apply"})
final class KeysRecipientsCommand implements Verb {
    @Option(
            names = "--apply",
            description =
                    "Make a new generation with the same keys, which only the recipients in keys.recipients can open.")
    boolean apply;

    @Option(
            names = "--without-recovery-key",
            description = "With --apply: go on although the new generation has no recovery key and the last one had.")
    boolean withoutRecoveryKey;

    @Option(names = "--json", description = "One JSON object a repository and line; with --apply one for all.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        if (withoutRecoveryKey && !apply) {
            throw new UsageError("--without-recovery-key: only with --apply");
        }
        return apply ? applied(context) : shown(context);
    }

    private Mono<ExitCode> applied(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        return context.keys()
                .recipients()
                .map(recipients -> new GenerationMaker(recipients, context.clock(), context.cpu()))
                .flatMap(maker -> new KeysetRotation(context.keysets(cluster), maker)
                        .changeRecipients(
                                KeysCommand.roots(context, cluster),
                                withoutRecoveryKey ? RecoveryKey.WAIVED : RecoveryKey.REQUIRED))
                .map(report -> RotationText.tell(context.console(), json, report));
    }

    private Mono<ExitCode> shown(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        return context.keys()
                .recipients()
                .map(RecipientStandings::new)
                .flatMapMany(standings -> new KeysetStatus(context.keysets(cluster))
                        .of(KeysCommand.roots(context, cluster))
                        .transform(inTurn(
                                root -> standings.among(used(root)).map(found -> told(context, root, found)), 1)))
                .reduce(ExitCode.DONE, ExitCode::first);
    }

    /** Returns the recipients of the current generation; empty if there is none. */
    private static List<Recipient> used(KeysetStatus.Root root) {
        return root.generations().stream()
                .filter(status -> status.number() == root.used())
                .map(GenerationStatus::generation)
                .flatMap(generation -> generation == null ? Stream.empty() : generation.recipients().stream())
                .toList();
    }

    private ExitCode told(CommandContext context, KeysetStatus.Root root, List<RecipientStandings.Standing> standings) {
        if (json) {
            context.console().out().println(json(root, standings));
        } else {
            print(context.console().out(), root, standings);
        }
        Throwable failure = root.failure();
        ExitCode worst = failure == null ? ExitCode.DONE : ExitCode.of(failure);
        for (RecipientStandings.Standing standing : standings) {
            Throwable unknown = standing.failure();
            worst = unknown == null ? worst : ExitCode.first(worst, ExitCode.of(unknown));
        }
        return worst;
    }

    private static void print(PrintStream out, KeysetStatus.Root root, List<RecipientStandings.Standing> standings) {
        out.println("repository \"" + root.name() + "\"  " + Printable.of(root.location()));
        Throwable failure = root.failure();
        if (failure != null) {
            out.println("  " + Printable.of(ErrorText.inOneLine(failure)));
            return;
        }
        for (GenerationStatus status : root.generations()) {
            Generation generation = status.generation();
            if (generation != null) {
                boolean counts = status.number() == root.used();
                out.println("  generation " + status.number()
                        + (counts ? ", which counts" : ", until `tidemark keys prune` deletes it"));
                generation
                        .recipients()
                        .forEach(recipient -> out.println("    opened by " + RecoverySheet.describe(recipient)));
            }
        }
        for (RecipientStandings.Standing standing : standings) {
            out.println("  configured " + Printable.of(standing.described()) + ": " + text(standing));
        }
    }

    private static String text(RecipientStandings.Standing standing) {
        RecipientChoice.Standing found = standing.standing();
        Throwable failure = standing.failure();
        if (found == null) {
            return "cannot be had" + (failure == null ? "" : ": " + Printable.of(ErrorText.inOneLine(failure)));
        }
        return switch (found) {
            case RECIPIENT -> "can open it";
            case OTHER_KEY -> "CANNOT open it: its recipient of that name has another key";
            case ABSENT -> "CANNOT open it: `tidemark keys recipients --apply` adds it";
        };
    }

    private static JsonObject json(KeysetStatus.Root root, List<RecipientStandings.Standing> standings) {
        JsonObject json = new JsonObject();
        json.addProperty("repository", root.name());
        json.addProperty("location", root.location());
        json.addProperty("used", root.used());
        JsonArray generations = new JsonArray();
        for (GenerationStatus status : root.generations()) {
            Generation generation = status.generation();
            if (generation != null) {
                JsonObject one = new JsonObject();
                one.addProperty("generation", status.number());
                one.add("recipients", RecoverySheet.json(generation.recipients()));
                generations.add(one);
            }
        }
        json.add("generations", generations);
        JsonArray configured = new JsonArray();
        for (RecipientStandings.Standing standing : standings) {
            configured.add(json(standing));
        }
        json.add("configured", configured);
        Throwable failure = root.failure();
        if (failure != null) {
            json.addProperty("error", String.valueOf(failure.getMessage()));
        }
        return json;
    }

    private static JsonObject json(RecipientStandings.Standing standing) {
        JsonObject one = new JsonObject();
        one.addProperty("recipient", standing.described());
        RecipientChoice.Standing found = standing.standing();
        one.addProperty(
                "standing",
                found == null
                        ? "unknown"
                        : found.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        Throwable failure = standing.failure();
        if (failure != null) {
            one.addProperty("error", String.valueOf(failure.getMessage()));
        }
        return one;
    }
}
