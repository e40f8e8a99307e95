package io.tidemark.pipeline.cli.wal;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.cli.text.OptionText;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.inspect.find.LogSearch;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** {@code wal find}: finds when something happened, and suggests the restore command for it. */
@Command(
        name = "find",
        description =
                "Finds in the archived WAL when something happened, and shows how to restore to that moment. Needs no server. Without "
                        + "options, it shows the last commits, restore points and drops.",
        footer = {
            "tidemark wal find",
            "tidemark wal find --time \"yesterday 15:00\"          commits around a time",
            "tidemark wal find --dropped shop.orders               when was the table dropped?",
            "tidemark wal find --restore-point before-release",
            "tidemark wal find --xid 7412",
            "tidemark wal find --biggest --from 03:00 --to 04:00   who filled the disk?"
        })
final class WalFindCommand implements Verb {
    @Mixin
    WalFindOptions asked = new WalFindOptions();

    @Option(names = "--repository", paramLabel = "NAME", description = "Only this repository; may be repeated.")
    List<String> chosen = List.of();

    @Option(
            names = "--system-identifier",
            paramLabel = "ID",
            description =
                    "The cluster's system identifier, if the repository holds several clusters, for example after pg_upgrade. Default: the newest.")
    @Nullable
    String system;

    @Option(names = "--json", description = "One JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        LogQuery query = asked.query(context.clock().withZone(ZoneId.systemDefault()));
        SystemIdentifier wanted =
                system == null ? null : OptionText.parsed("--system-identifier", system, SystemIdentifier::parse);
        ClusterSettings cluster = context.cluster();
        List<Throwable> failures = new ArrayList<>();
        return Flux.fromIterable(context.configuration().repositories(chosen))
                .transform(inTurn(
                        repository -> answer(context, cluster, repository, wanted, query)
                                .onErrorResume(failure -> {
                                    failures.add(failure);
                                    return Mono.empty();
                                }),
                        1))
                .takeUntil(answer -> !answer.found().isNothing())
                .reduce((before, next) -> next.found().isNothing() ? before : next)
                .switchIfEmpty(Mono.error(() -> failures.isEmpty() ? nothingArchived() : failures.get(0)))
                .map(answer -> {
                    failures.forEach(failure -> context.console().err().println(ErrorText.of(failure)));
                    WalFindText text = new WalFindText(answer, query, context.options(), ZoneId.systemDefault());
                    if (json) {
                        context.console().out().println(text.json());
                    } else {
                        text.print(context.console().out());
                    }
                    return ExitCode.DONE;
                });
    }

    private static Mono<WalFindText.Answer> answer(
            CommandContext context,
            ClusterSettings cluster,
            RepositorySettings repository,
            @Nullable SystemIdentifier wanted,
            LogQuery query) {
        return Mono.usingWhen(
                context.open(cluster, repository),
                opened -> LogSearch.of(opened, wanted)
                        .flatMap(search -> query.ask(search, context.cpu())
                                .flatMap(found -> search.reach()
                                        .map(reach -> new WalFindText.Answer(repository.name(), reach, found)))),
                opened -> Mono.fromRunnable(opened::close));
    }

    private static StoreFailed nothingArchived() {
        return new StoreFailed(
                "no repository has WAL of this cluster, so nothing can be found in it",
                "`tidemark check` shows whether PostgreSQL archives");
    }
}
