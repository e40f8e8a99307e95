package io.tidemark.pipeline.search;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Await.within;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import io.tidemark.pipeline.search.find.LogQuery;
import io.tidemark.pipeline.search.find.LogSearch;
import io.tidemark.pipeline.search.find.SearchEnd;
import io.tidemark.pipeline.search.gaps.GapReport;
import io.tidemark.pipeline.search.wal.LogSegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Answers questions about the archived WAL.
 *
 * @param system null for the one that was used last
 */
public record WalQueryOperation(
        Site site,
        ClusterSettings cluster,
        List<RepositorySettings> repositories,
        @Nullable SystemIdentifier system) {
    private static final Duration FOR_THE_SERVER = Duration.ofSeconds(2);
    private static final ServerAnswer LATE = new ServerAnswer.Unreachable("it has not answered yet");

    /**
     * What a search has found in one repository.
     *
     * @param end null if the repository has no WAL that can be searched
     */
    public record Searched(
            String repository,
            LogSearch.Reach reach,
            LogQuery.Found found,
            @Nullable SearchEnd end) {}

    /**
     * Asks the repositories until one has found something. If none has, returns the result of the first one that has WAL.
     *
     * @param skipped is told why other repositories could not be asked, unless none could
     */
    public Searched find(LogQuery query, Consumer<Throwable> skipped) {
        // The server is asked beside the search, so that one that is lost does not hold it up for long.
        CompletableFuture<@Nullable ServerAnswer> server =
                sequential(() -> site.server(cluster).ask()).toFuture();
        try {
            return find(query, Mono.<ServerAnswer>fromFuture(server, /* suppressCancel= */ true), skipped);
        } finally {
            server.cancel(true);
        }
    }

    private Searched find(LogQuery query, Mono<ServerAnswer> server, Consumer<Throwable> skipped) {
        List<RuntimeException> failures = new ArrayList<>();
        Searched best = null;
        for (RepositorySettings settings : repositories) {
            Answer<Searched> answer = Answer.of(
                    site,
                    cluster,
                    settings,
                    opened -> LogSearch.of(opened, system(opened)).map(search -> {
                        LogQuery.Found found = query.ask(search, site.cpu());
                        return new Searched(
                                settings.name(),
                                search.reach(),
                                found,
                                search.end(within(FOR_THE_SERVER, () -> await(server), () -> LATE))
                                        .orElse(null));
                    }));
            Optional.ofNullable(answer.failure()).ifPresent(failures::add);
            Searched searched = answer.result();
            if (searched != null && !searched.found().isNothing()) {
                best = searched;
                break;
            }
            best = best == null ? searched : best;
        }
        if (best == null) {
            throw failures.isEmpty()
                    ? new StoreFailed(
                            "no repository has WAL of this cluster, so nothing can be found in it",
                            "`tidemark check` shows whether PostgreSQL archives")
                    : failures.get(0);
        }
        failures.forEach(skipped);
        return best;
    }

    /** Returns the missing WAL of each repository. A repository is asked when the stream comes to it. */
    public Stream<Answer<GapReport>> gaps() {
        return repositories.stream()
                .map(settings -> Answer.of(site, cluster, settings, opened -> GapReport.of(opened, system(opened))));
    }

    /** Reads a segment from the first repository that has it. Fails if none has. */
    public <T> T read(WalSegmentName segment, Function<LogSegment, T> reading) {
        return repositories.stream()
                .flatMap(settings -> Answer.of(
                        site,
                        cluster,
                        settings,
                        opened -> LogSegment.in(opened, system, segment).map(reading))
                        .orThrow()
                        .stream())
                .findFirst()
                .orElseThrow(() -> new StoreFailed(
                        "no repository has the segment " + segment, "`tidemark info` lists the archived WAL"));
    }

    /** Returns null if there is only one system, so that the repository need not be listed. */
    private @Nullable SystemIdentifier system(Repository opened) {
        if (system != null || await(Systems.of(opened.store()).take(2).count()) < 2) {
            return system;
        }
        return SystemLives.of(opened).production(null).systems().stream()
                .filter(life -> life.stored() != null)
                .reduce((earlier, later) -> later)
                .map(SystemLife::system)
                .orElse(null);
    }
}
