package io.tidemark.pipeline.cli.info;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.catalog.holdings.BackupDetail;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.keys.KeysAuditJson;
import io.tidemark.pipeline.cli.keys.KeysAuditText;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.inspect.find.LogEvent;
import io.tidemark.pipeline.inspect.find.LogSearch;
import io.tidemark.pipeline.inspect.find.Recoverable;
import io.tidemark.pipeline.inspect.keys.AuditedSystem;
import io.tidemark.pipeline.inspect.keys.KeyAudit;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The command {@code info}: shows what each repository contains, or the details of one backup. */
@Command(
        name = "info",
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

    @Option(names = "--json", description = "One JSON object a repository and line.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        return await(work(context));
    }

    private Mono<ExitCode> work(CommandContext context) {
        ClusterSettings cluster = context.cluster();
        List<RepositorySettings> repositories = context.configuration().repositories(chosen);
        String one = label;
        if (one == null) {
            return all(context, cluster, repositories);
        }
        if (!BackupLabel.isValid(one)) {
            throw new UsageError("no backup label: \"" + Printable.of(one) + "\"", "`tidemark info` lists them");
        }
        return backup(context, cluster, repositories, new BackupLabel(one));
    }

    private Mono<ExitCode> all(CommandContext context, ClusterSettings cluster, List<RepositorySettings> repositories) {
        return Flux.fromIterable(repositories)
                .transform(inTurn(repository -> look(context, cluster, repository), 1))
                .collectList()
                .map(looks -> {
                    InfoText text = new InfoText(cluster.name(), looks);
                    if (json) {
                        looks.forEach(look -> context.console().out().println(InfoJson.of(look, text)));
                    } else {
                        text.lines().forEach(context.console().out()::println);
                    }
                    ExitCode worst = ExitCode.DONE;
                    for (Look look : looks) {
                        Throwable failure = look.failure();
                        worst = failure == null ? worst : ExitCode.first(worst, ExitCode.of(failure));
                    }
                    return worst;
                });
    }

    private Mono<Look> look(CommandContext context, ClusterSettings cluster, RepositorySettings repository) {
        String location = repository.place().of(cluster.name());
        return Mono.usingWhen(
                        context.open(cluster, repository),
                        opened -> sequential(() -> RootInfo.of(opened))
                                .flatMap(info -> Mono.zip(
                                        json
                                                ? new KeyAudit().brief(opened).collectList()
                                                : Mono.just(List.<AuditedSystem>of()),
                                        recoverable(opened, info),
                                        (keys, recoverable) ->
                                                new Look(repository, location, info, recoverable, keys, null))),
                        opened -> Mono.fromRunnable(opened::close))
                .onErrorResume(
                        failure -> Mono.just(new Look(repository, location, null, Map.of(), List.of(), failure)));
    }

    private static Mono<Map<SystemIdentifier, Recoverable>> recoverable(Repository opened, RootInfo info) {
        return Flux.fromIterable(info.systems())
                .transform(inTurn(
                        system -> Recoverable.of(opened, system).map(found -> Map.entry(system.system(), found)), 1))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue);
    }

    private Mono<ExitCode> backup(
            CommandContext context,
            ClusterSettings cluster,
            List<RepositorySettings> repositories,
            BackupLabel wanted) {
        return Flux.fromIterable(repositories)
                .transform(inTurn(
                        repository -> Mono.usingWhen(
                                context.open(cluster, repository),
                                opened -> sequential(() ->
                                                BackupDetail.of(opened, wanted).orElse(null))
                                        .flatMap(detail -> Mono.zip(
                                                        new KeyAudit()
                                                                .backup(opened, wanted)
                                                                .map(List::of)
                                                                .defaultIfEmpty(List.of()),
                                                        lastCommit(opened, detail))
                                                .doOnNext(both -> print(
                                                        context,
                                                        repository,
                                                        detail,
                                                        both.getT1(),
                                                        both.getT2().orElse(null)))),
                                opened -> Mono.fromRunnable(opened::close)),
                        1))
                .count()
                .map(found -> {
                    if (found == 0) {
                        throw new StoreFailed("no repository has a backup " + wanted, "`tidemark info` lists them");
                    }
                    return ExitCode.DONE;
                });
    }

    /** Returns the time of the last commit before the end of the backup; empty if the WAL does not show it. */
    private static Mono<Optional<Instant>> lastCommit(Repository opened, BackupDetail detail) {
        ManifestLine.Header header = detail.header();
        if (header == null) {
            return Mono.just(Optional.empty());
        }
        Instant end = header.stop().time();
        return LogSearch.of(opened, header.cluster().systemIdentifier())
                .flatMap(search -> search.commits(end, 1))
                .map(commits -> commits.stream()
                        .map(LogEvent::time)
                        .filter(time -> !time.isAfter(end))
                        .findFirst())
                .onErrorResume(TidemarkException.class, failure -> Mono.empty())
                .defaultIfEmpty(Optional.empty());
    }

    /** @param keys the backup's system; empty if pg_tde's keys are not used */
    private void print(
            CommandContext context,
            RepositorySettings repository,
            BackupDetail detail,
            List<AuditedSystem> keys,
            @Nullable Instant lastCommit) {
        if (json) {
            JsonObject object = InfoJson.of(repository.name(), detail, lastCommit);
            keys.forEach(system -> KeysAuditJson.addTo(object, system, detail.label()));
            context.console().out().println(object);
        } else {
            InfoText.lines(repository.name(), detail, lastCommit)
                    .forEach(context.console().out()::println);
            keys.forEach(system ->
                    KeysAuditText.lines(system).forEach(context.console().out()::println));
        }
    }

    /**
     * What was found out about one repository.
     *
     * @param info null if the repository could not be opened or listed
     * @param recoverable for each system, the moments to which it can be restored
     * @param keys pg_tde's keys, for JSON only; may be empty
     * @param failure why the repository could not be read; otherwise null
     */
    record Look(
            RepositorySettings repository,
            String location,
            @Nullable RootInfo info,
            Map<SystemIdentifier, Recoverable> recoverable,
            List<AuditedSystem> keys,
            @Nullable Throwable failure) {}
}
