package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ProgressLine;
import io.tidemark.pipeline.search.keys.AuditedRepository;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.DestroyedKeyEffects;
import io.tidemark.pipeline.search.keys.KeyName;
import io.tidemark.pipeline.workflow.keys.KeyNeed;
import io.tidemark.pipeline.workflow.keys.KeyNeeds;
import io.tidemark.pipeline.workflow.keys.KeysOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code keys audit}: shows which of pg_tde's principal keys are still needed, and for what. */
@Command(
        name = "audit",
        description =
                "Shows which keys protect which backups and WAL, when each was made and replaced, and its state at its key server."
                        + " With a principal key of pg_tde, it shows what could not be restored as usual without it, in all configured"
                        + " clusters: exit code 0 if kmip destroy would allow it, 8 if something needs the key or may need it. Nothing is changed.",
        footer = {
            "tidemark keys audit",
            "tidemark keys audit kms_provider:tde-2025 && echo may go",
            "tidemark keys audit tde-2025 --json"
        })
final class KeysAuditCommand implements Verb {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "KEY",
            description = "A principal key: its name, PROVIDER:NAME, or its identifier at the key server.")
    @Nullable
    String key;

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        ProgressLine progress = new ProgressLine(
                "keys audit", context.console(), context.clock(), context.site().cpu());
        if (key == null || context.configuration().clusters().isEmpty()) {
            KeysOperation keys = new KeysOperation(context.site(), context.cluster());
            return report(
                    context,
                    progress.shownDuring(() -> context.configuration().repositories(chosen).stream()
                            .map(repository -> keys.auditWithHistory(repository, progress))
                            .toList()),
                    key == null ? null : name(key),
                    List.of());
        }
        KeyName said = name(key);
        KeyNeeds needs = progress.shownDuring(() -> new KeyNeeds(context.site(), chosen, progress));
        KeyName name = said.lookedForIn(systems(needs.audits()));
        return report(context, needs.audits(), name, needs.of(name));
    }

    private ExitCode report(
            CommandContext context, List<AuditedRepository> looks, @Nullable KeyName name, List<KeyNeed> needs) {
        if (json) {
            looks.forEach(look -> context.console().with(look::hints).out().json(AuditReport.of(look, name, needs)));
        } else {
            new KeysAuditText(looks, name, needs)
                    .lines()
                    .forEach(context.console().text()::println);
        }
        return code(looks, name, needs);
    }

    private static List<AuditedSystem> systems(List<AuditedRepository> looks) {
        return looks.stream().flatMap(look -> look.systems().stream()).toList();
    }

    private static KeyName name(String text) {
        if (text.isBlank()) {
            throw new UsageError("keys audit: the name of the key is empty");
        }
        return new KeyName(text);
    }

    /** Returns the exit code. If something needs the key, the answer is known, even if other things could not be read. */
    static ExitCode code(List<AuditedRepository> looks, @Nullable KeyName name, List<KeyNeed> needs) {
        List<AuditedSystem> systems = systems(looks);
        if (needs.stream().anyMatch(need -> need.kind() != KeyNeed.Kind.UNKNOWN)
                || name != null
                        && systems.stream()
                                .anyMatch(system ->
                                        !DestroyedKeyEffects.of(system, name).isSafe())) {
            return ExitCode.REFUSED;
        }
        ExitCode worst = ExitCode.DONE;
        for (AuditedRepository look : looks) {
            Throwable failure = look.failure();
            worst = failure == null ? worst : ExitCode.first(worst, ExitCode.of(failure));
        }
        if (systems.stream().anyMatch(system -> !system.doubts().isEmpty())) {
            return ExitCode.first(worst, ExitCode.INTEGRITY);
        }
        if (worst == ExitCode.DONE
                && name != null
                && systems.stream()
                        .noneMatch(
                                system -> DestroyedKeyEffects.of(system, name).isKnown())) {
            // The name is unknown, perhaps misspelt. This must not look like "safe to destroy".
            return ExitCode.USAGE;
        }
        return worst == ExitCode.DONE && !needs.isEmpty() ? ExitCode.REFUSED : worst;
    }
}
