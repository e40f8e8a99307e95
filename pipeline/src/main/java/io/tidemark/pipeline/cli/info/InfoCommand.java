package io.tidemark.pipeline.cli.info;

import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.keys.KeysAuditText;
import io.tidemark.pipeline.cli.text.AsOfOption;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.engine.operation.report.Answer;
import io.tidemark.pipeline.engine.operation.report.InfoOperation;
import io.tidemark.pipeline.engine.operation.report.InfoOperation.Contents;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.json.Json;
import java.io.PrintStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code info}: shows what each repository contains, or the details of one backup. */
@Command(
        name = "info",
        header = "Shows the recovery window, the backups and any problems.",
        description =
                "What the repositories contain: keyset, systems, timelines with their gaps, backups, the moments to which a"
                        + " restore can go, restore points, and problems. With a label, one backup.",
        footer = {"tidemark info", "tidemark info --json", "tidemark info 20261122T150000Z-0a1b2c"})
public final class InfoCommand implements Verb {
    @Parameters(index = "0", arity = "0..1", paramLabel = "BACKUP", description = "The label of one backup.")
    @Nullable
    String label;

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Mixin
    AsOfOption asOf = new AsOfOption();

    @Option(
            names = "--verbose",
            description =
                    "Also show keyset, systems, timelines and segments. They are always shown if there is a problem.")
    boolean verbose;

    @Option(names = "--json", description = "One JSON object a repository and line.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        InfoOperation operation = new InfoOperation(
                context, context.cluster(), context.configuration().repositories(asOf.apply(context, chosen)));
        PrintStream out = context.console().out();
        if (label != null) {
            if (!BackupLabel.isValid(label)) {
                throw new UsageError("no backup label: \"" + Printable.of(label) + "\"", "`tidemark info` lists them");
            }
            operation.backup(new BackupLabel(label), backup -> print(out, backup));
            return ExitCode.DONE;
        }
        List<Answer<Contents>> answers =
                operation.contents(json ? InfoOperation.Keys.AUDITED : InfoOperation.Keys.LEFT_OUT);
        InfoText text = new InfoText(operation.cluster().name(), answers);
        if (json) {
            answers.forEach(answer -> out.println(Json.of(InfoReport.of(answer, text.lags(answer)))));
        } else {
            boolean isLong = verbose
                    || answers.stream().anyMatch(answer -> !text.lags(answer).isEmpty());
            InfoOverview.lines(
                            operation.cluster().name(), answers, context.clock().instant())
                    .filter(overview -> !isLong)
                    .orElseGet(text::lines)
                    .forEach(out::println);
        }
        return exitCode(answers);
    }

    /** Returns the exit code of the first repository that could not be read. */
    static ExitCode exitCode(List<? extends Answer<?>> answers) {
        return answers.stream()
                .map(Answer::failure)
                .filter(Objects::nonNull)
                .map(ExitCode::of)
                .findFirst()
                .orElse(ExitCode.DONE);
    }

    private void print(PrintStream out, InfoOperation.OneBackup backup) {
        if (json) {
            out.println(Json.of(InfoReport.Detail.of(backup)));
            return;
        }
        InfoText.lines(backup.repository(), backup.detail(), backup.lastCommit())
                .forEach(out::println);
        Optional.ofNullable(backup.keys())
                .ifPresent(system -> KeysAuditText.lines(system).forEach(out::println));
    }
}
