package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.maintenance.keyset.RecipientStanding;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The command {@code keys recipients}: shows who can open the keyset, compares that with the configuration, and can change it.
 */
@Command(
        name = "recipients",
        description =
                "Shows which keys can decrypt each generation of each repository's keyset, and whether keys.recipients names"
                        + " the same keys. To change it: edit keys.recipients, then run this with --apply.",
        footer = {"tidemark keys recipients --json", "tidemark keys recipients --apply"})
final class KeysRecipientsCommand implements Verb {
    @Option(
            names = "--apply",
            description =
                    "Make a new generation that only the recipients in keys.recipients can decrypt. If one is removed, this also rotates.")
    boolean apply;

    @Option(
            names = "--without-recovery-key",
            description = "With --apply: continue even if the new generation loses its recovery key.")
    boolean withoutRecoveryKey;

    @Option(names = "--json", description = "Print one line of JSON for each repository; with --apply, one for all.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        if (withoutRecoveryKey && !apply) {
            throw new UsageError("--without-recovery-key: only with --apply");
        }
        KeysOperation keys = new KeysOperation(context.site(), context.cluster());
        if (apply) {
            return RotationText.tell(
                    context.console(),
                    json,
                    keys.changeRecipients(withoutRecoveryKey ? RecoveryKey.WAIVED : RecoveryKey.REQUIRED));
        }
        List<@Nullable Throwable> failures = new ArrayList<>();
        keys.standings((root, standings) -> {
            if (json) {
                context.console().out().json(result(root, standings));
            } else {
                print(context.console().text(), root, standings);
            }
            failures.add(root.failure());
            standings.forEach(standing -> failures.add(standing.failure()));
        });
        return failures.stream()
                .filter(Objects::nonNull)
                .findFirst()
                .map(ExitCode::of)
                .orElse(ExitCode.DONE);
    }

    private static void print(Output out, KeysetStatus root, List<RecipientStanding> standings) {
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
                        .forEach(recipient -> out.println("    recipient " + RecoverySheet.describe(recipient)));
            }
        }
        for (RecipientStanding standing : standings) {
            out.println("  configured " + Printable.of(standing.described()) + ": " + text(standing));
        }
    }

    private static String text(RecipientStanding standing) {
        RecipientChoice.Standing found = standing.standing();
        Throwable failure = standing.failure();
        if (found == null) {
            return "is not available" + (failure == null ? "" : ": " + Printable.of(ErrorText.inOneLine(failure)));
        }
        return switch (found) {
            case RECIPIENT -> "can decrypt it";
            case OTHER_KEY -> "CANNOT decrypt it: its recipient of that name has another key";
            case ABSENT -> "CANNOT decrypt it: `tidemark keys recipients --apply` adds it";
        };
    }

    private record Result(
            String repository,
            String location,
            int used,
            List<OpenedBy> generations,
            List<Configured> configured,
            @Json.IfPresent @Message @Nullable String error) {}

    private record OpenedBy(int generation, List<ShownRecipient> recipients) {}

    private record Configured(
            String recipient,
            Object standing,
            @Json.IfPresent @Message @Nullable String error) {}

    private static Result result(KeysetStatus root, List<RecipientStanding> standings) {
        List<OpenedBy> generations = new ArrayList<>();
        for (GenerationStatus status : root.generations()) {
            Generation generation = status.generation();
            if (generation != null) {
                generations.add(new OpenedBy(status.number(), ShownRecipient.of(generation.recipients())));
            }
        }
        List<Configured> configured = standings.stream()
                .map(one -> new Configured(
                        one.described(),
                        Objects.requireNonNullElse(one.standing(), "unknown"),
                        KeysStatusCommand.message(one.failure())))
                .toList();
        return new Result(
                root.name(),
                root.location(),
                root.used(),
                generations,
                configured,
                KeysStatusCommand.message(root.failure()));
    }
}
