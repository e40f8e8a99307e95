package io.tidemark.pipeline.cli.info;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.InfoOperation;
import io.tidemark.pipeline.check.InfoOperation.Contents;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.keys.KeysAuditText;
import io.tidemark.pipeline.cli.text.AsOfOption;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.restore.saved.NewestSettings;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.Answer;
import java.time.Instant;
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
                "Shows the status, the recovery window, sizes, restore points and backups of each repository. It lists the"
                        + " findings of check that need no connection to the server. With a label, it shows one backup.",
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
                    "Also show keyset, systems, timelines and segments. They are always shown if the repository has a fault.")
    boolean verbose;

    @Option(
            names = "--settings",
            description =
                    "Show what a new host needs: the version of PostgreSQL, the data directory, and Tidemark's settings, as the newest backup has saved them.")
    boolean settings;

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        InfoOperation operation = new InfoOperation(
                context.site(), context.cluster(), context.configuration().repositories(asOf.apply(context, chosen)));
        Output out = json ? context.console().out() : context.console().text();
        if (settings) {
            showSettings(context);
            return ExitCode.DONE;
        }
        if (label != null) {
            if (!BackupLabel.isValid(label)) {
                throw new UsageError(
                        "not a backup label: \"" + Printable.of(label) + "\"", "`tidemark info` lists them");
            }
            operation.backup(new BackupLabel(label), backup -> print(out, backup));
            return ExitCode.DONE;
        }
        List<Answer<Contents>> answers =
                operation.contents(json ? InfoOperation.Keys.AUDITED : InfoOperation.Keys.LEFT_OUT);
        InfoText text = new InfoText(answers, context.console().hints());
        Instant now = context.site().asOf().orElseGet(context.clock()::instant);
        List<Finding> findings = operation.findings(answers, now);
        if (json) {
            answers.forEach(answer -> out.json(InfoReport.of(answer, text.lags(answer), findings)));
        } else {
            InfoStatus status = new InfoStatus(operation.cluster().name(), answers, findings, now);
            status.lines().forEach(out::println);
            boolean anyLags =
                    answers.stream().anyMatch(answer -> !text.lags(answer).isEmpty());
            (verbose || anyLags || status.needsDetails()
                            ? text.lines()
                            : InfoOverview.lines(answers, context.console().hints()))
                    .forEach(out.verbatim()::println);
        }
        return exitCode(answers);
    }

    private void showSettings(CommandContext context) {
        if (label != null) {
            throw new UsageError("--settings shows those of the newest backup", "leave out the label");
        }
        RepositorySettings first = context.configuration().repositories(chosen).get(0);
        try (Repository repository = await(context.site().open(context.cluster(), first))) {
            SettingsText text = SettingsText.of(
                    NewestSettings.in(repository), context.cluster().name());
            if (json) {
                context.console().out().json(text);
            } else {
                text.lines().forEach(context.console().verbatim().text()::println);
            }
        }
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

    private void print(Output out, InfoOperation.OneBackup backup) {
        if (json) {
            out.json(InfoReport.Detail.of(backup));
            return;
        }
        InfoText.lines(backup.repository(), backup.detail(), backup.lastCommit())
                .forEach(out.verbatim()::println);
        Optional.ofNullable(backup.keys())
                .ifPresent(system -> KeysAuditText.lines(system).forEach(out::println));
    }
}
