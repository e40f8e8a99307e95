package io.tidemark.pipeline.cli.wal;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Console.Weight;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.inspect.gaps.GapSearch;
import java.io.PrintStream;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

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

    @Option(names = "--json", description = "One JSON object a repository and line.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        SystemIdentifier wanted =
                system == null ? null : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse);
        ClusterSettings cluster = context.cluster();
        List<RepositorySettings> repositories = context.configuration().repositories(chosen);
        boolean isOneRequired = repositories.stream().anyMatch(RepositorySettings::required);
        return Flux.fromIterable(repositories)
                .transform(inTurn(
                        repository -> report(context, cluster, repository, wanted)
                                .map(report -> shown(
                                        context,
                                        repository,
                                        report.orElse(null),
                                        repository.required() || !isOneRequired ? ExitCode.INTEGRITY : ExitCode.DONE))
                                .onErrorResume(
                                        failure -> Mono.fromSupplier(() -> failed(context, repository, failure))),
                        1))
                .reduce(ExitCode.DONE, ExitCode::first);
    }

    private static Mono<Optional<GapSearch.Report>> report(
            CommandContext context,
            ClusterSettings cluster,
            RepositorySettings repository,
            @Nullable SystemIdentifier wanted) {
        return Mono.usingWhen(
                context.open(cluster, repository),
                opened -> GapSearch.of(opened, wanted).map(Optional::of).defaultIfEmpty(Optional.empty()),
                opened -> Mono.fromRunnable(opened::close));
    }

    /** @param ifBlocked the exit code if no restore can reach the newest moment */
    private ExitCode shown(
            CommandContext context,
            RepositorySettings repository,
            GapSearch.@Nullable Report report,
            ExitCode ifBlocked) {
        boolean isBlocked = report != null && report.blocking() != null;
        WalGapsText text = new WalGapsText(repository.name(), report, ZoneId.systemDefault());
        if (json) {
            context.console().out().println(text.json());
        } else {
            PrintStream out = context.console().report(isBlocked ? Weight.NEEDS_A_PERSON : Weight.GOOD);
            text.lines().forEach(line -> out.println(Printable.of(line)));
        }
        return isBlocked ? ifBlocked : ExitCode.DONE;
    }

    private ExitCode failed(CommandContext context, RepositorySettings repository, Throwable failure) {
        ExitCode code = ExitCode.of(failure);
        if (json) {
            JsonObject object = new JsonObject();
            object.addProperty("repository", repository.name());
            object.addProperty("error", String.valueOf(failure.getMessage()));
            object.addProperty("exitCode", code.number());
            context.console().out().println(object);
        } else {
            context.console().err().println(ErrorText.of(failure));
        }
        return code;
    }
}
