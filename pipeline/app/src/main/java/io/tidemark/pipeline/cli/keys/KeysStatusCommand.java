package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.check.host.KeyEnd;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.keys.GenerationProblem;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code keys status}: shows the generations of the keyset, which one is current, and who can open it. */
@Command(
        name = "status",
        description =
                "Shows the keyset generations of each repository: which one is used, which keys can decrypt it, and which ones"
                        + " cannot be used and why.",
        footer = "tidemark keys status --json")
public final class KeysStatusCommand implements Verb {
    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        KeysOperation keys = new KeysOperation(context.site(), context.cluster());
        List<KeysetStatus> roots = keys.status();
        List<KeyEnd> ends = keys.ends();
        int newest = roots.stream().mapToInt(KeysetStatus::used).max().orElse(0);
        ExitCode worst = ExitCode.DONE;
        for (KeysetStatus root : roots) {
            if (json) {
                context.console()
                        .out()
                        .json(new Result(
                                root.name(),
                                root.location(),
                                root.uuid(),
                                root.root(),
                                root.used(),
                                root.remembered(),
                                root.generations().stream()
                                        .map(KeysStatusCommand::shown)
                                        .toList(),
                                ends.isEmpty() ? null : ends,
                                message(root.failure())));
            } else {
                print(context.console().out(), root, newest);
            }
            worst = ExitCode.first(worst, code(root, newest));
        }
        if (!json) {
            ends.forEach(end -> context.console()
                    .out()
                    .println(Printable.of("ends          " + HostTime.exact(end.ends()) + "  " + end.described())));
        }
        warnOf(ends, context);
        return worst;
    }

    /** Warns of the keys that end within 30 days. */
    public static void warnOf(List<KeyEnd> ends, CommandContext context) {
        ends.stream()
                .filter(end -> end.isNear(context.clock().instant()))
                .forEach(end -> context.console()
                        .err()
                        .println(Printable.of("tidemark: warning: " + end.warning() + "; " + end.hint())));
    }

    private static ExitCode code(KeysetStatus root, int newest) {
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

    private static void print(Output out, KeysetStatus root, int newest) {
        out.println("repository \"" + root.name() + "\"  " + Printable.of(root.location()));
        if (root.uuid() != null) {
            out.println("  cluster     " + root.uuid());
        }
        if (root.root() != null) {
            out.println("  root        " + root.root());
        }
        if (root.used() > 0) {
            out.println("  used        generation " + root.used() + ", decrypted by " + root.openedBy());
        }
        // Other generations show only the recipients that are not listed yet.
        Set<String> listed =
                root.recipients().stream().map(RecoverySheet::describe).collect(Collectors.toCollection(HashSet::new));
        for (GenerationStatus status : root.generations()) {
            out.println("  generation  " + status.number() + "  " + text(status));
            for (Recipient recipient : status.recipients()) {
                String described = RecoverySheet.describe(recipient);
                if (status.number() == root.used() || listed.add(described)) {
                    out.println("    recipient " + described);
                }
            }
        }
        if (root.used() > 0 && listed.size() > root.recipients().size()) {
            out.println(
                    "  note        a recipient of an earlier generation decrypts all that is stored until the next rotation after it: `tidemark keys rotate`");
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
                ? (problem != null && problem.isForOtherKeys() ? "for other keys: " : "does not count: ")
                        + Printable.of(problem == null ? "" : problem.what())
                : status.keys() + (status.keys() == 1 ? " key" : " keys") + ", made "
                        + HostTime.exact(generation.created());
    }

    private record Result(
            String repository,
            String location,
            @Nullable String cluster,
            @Nullable String root,
            int used,
            int remembered,
            List<Shown> generations,
            @Json.IfPresent @Nullable List<KeyEnd> keyEnds,
            @Json.IfPresent @Message @Nullable String error) {}

    private record Shown(
            int generation,
            @Json.Inline @Nullable Opened opened,
            @Json.Inline @Nullable Unusable unusable) {}

    private record Opened(int keys, Instant created, String commitment, List<ShownRecipient> recipients) {}

    private record Unusable(@Message String problem, String what, List<ShownRecipient> recipients) {}

    private static Shown shown(GenerationStatus status) {
        Generation generation = status.generation();
        GenerationProblem problem = status.problem();
        if (generation != null) {
            return new Shown(
                    status.number(),
                    new Opened(
                            status.keys(),
                            generation.created(),
                            generation.commitment(),
                            ShownRecipient.of(generation.recipients())),
                    null);
        }
        return new Shown(
                status.number(),
                null,
                problem == null
                        ? null
                        : new Unusable(
                                problem.kind().name().toLowerCase(Locale.ROOT),
                                problem.what(),
                                ShownRecipient.of(status.recipients())));
    }

    static @Nullable String message(@Nullable Throwable failure) {
        return failure == null ? null : String.valueOf(failure.getMessage());
    }
}
