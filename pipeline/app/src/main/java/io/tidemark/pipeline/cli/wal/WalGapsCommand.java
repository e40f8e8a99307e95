package io.tidemark.pipeline.cli.wal;

import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.WalQueryOperation;
import io.tidemark.pipeline.search.gaps.GapReport;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code wal gaps}: shows which WAL is missing, and what cannot be restored because of it. */
@Command(
        name = "gaps",
        description =
                "Shows which WAL is missing in each repository, since when, whether it expired or was lost, and which moments cannot be "
                        + "restored because of it. The exit code is 4 while a gap prevents a restore to the newest moment. A new backup solves that.",
        footer = {
            "tidemark wal gaps",
            "tidemark --quiet wal gaps        for cron: prints something only if you have to act"
        })
final class WalGapsCommand implements Verb {
    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--system-identifier",
            paramLabel = "ID",
            description =
                    "The cluster's system identifier, if the repository holds several clusters, for example after pg_upgrade. Default: the newest.")
    @Nullable
    String system;

    @Option(names = "--json", description = "Print one line of JSON for each repository.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        WalQueryOperation operation = WalCommand.operation(context, chosen, system);
        boolean isOneRequired = operation.repositories().stream().anyMatch(RepositorySettings::required);
        return operation
                .gaps()
                .map(answer -> shown(
                        context,
                        answer,
                        answer.repository().required() || !isOneRequired ? ExitCode.INTEGRITY : ExitCode.DONE))
                .reduce(ExitCode.DONE, ExitCode::first);
    }

    private record Failed(String repository, @Message String error, int exitCode) {}

    /** @param ifBlocked the exit code if no restore can reach the newest moment */
    private ExitCode shown(CommandContext context, Answer<GapReport> answer, ExitCode ifBlocked) {
        RepositorySettings repository = answer.repository();
        RuntimeException failure = answer.failure();
        if (failure != null) {
            ExitCode code = ExitCode.of(failure);
            if (json) {
                context.console()
                        .out()
                        .json(new Failed(repository.name(), String.valueOf(failure.getMessage()), code.number()));
            } else {
                context.console().err().println(ErrorText.of(failure));
            }
            return code;
        }
        GapReport report = answer.result();
        boolean isBlocked = report != null && report.blocking() != null;
        WalGapsText text = new WalGapsText(repository.name(), report, ZoneId.systemDefault());
        if (json) {
            context.console().out().json(text.json());
        } else {
            Output out = context.console().report(isBlocked ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            text.lines().forEach(line -> out.println(Printable.of(line)));
        }
        return isBlocked ? ifBlocked : ExitCode.DONE;
    }
}
