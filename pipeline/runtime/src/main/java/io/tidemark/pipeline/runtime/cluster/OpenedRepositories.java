package io.tidemark.pipeline.runtime.cluster;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** All repositories of a cluster, opened to write to them. Closing them wipes their keys. */
public record OpenedRepositories(List<Repository> all) implements AutoCloseable {
    /** Time limit for opening an optional repository. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /**
     * Fails with the first required repository that does not open, or that belongs to another cluster. At least one has to open.
     *
     * @param leftOut is called for each optional repository that does not open or does not answer
     */
    public static OpenedRepositories open(Site site, ClusterSettings cluster, BiConsumer<String, Throwable> leftOut) {
        OpenedRepositories opened = new OpenedRepositories(new ArrayList<>());
        try {
            for (RepositorySettings settings : site.configuration().repositories(List.of())) {
                try {
                    opened.add(await(inTime(settings, site.open(cluster, settings), site.cpu())));
                } catch (RuntimeException failure) {
                    if (settings.required()) {
                        throw failure;
                    }
                    leftOut.accept(settings.name(), failure);
                }
            }
        } catch (RuntimeException | Error failure) {
            opened.close();
            throw failure;
        }
        if (opened.all.isEmpty()) {
            throw new StoreFailed("no repository could be opened");
        }
        return opened;
    }

    /** A required repository has no time limit here beyond that of its store, since the command cannot work without it. */
    static <T> Mono<T> inTime(RepositorySettings settings, Mono<T> opening, Scheduler timer) {
        return settings.required()
                ? opening
                : opening.timeout(PATIENCE, timer)
                        .onErrorMap(
                                TimeoutException.class,
                                e -> new DeadlinePassed("it did not answer within " + PATIENCE.toSeconds() + " s", e));
    }

    private void add(Repository repository) {
        if (!all.isEmpty()
                && !all.get(0).marker().cluster().equals(repository.marker().cluster())) {
            String text =
                    repository + " belongs to cluster " + repository.marker().cluster() + ", " + all.get(0) + " to "
                            + all.get(0).marker().cluster();
            repository.close();
            throw new IntegrityFailed(text, "one of the configured directories belongs to another cluster");
        }
        all.add(repository);
    }

    @Override
    public void close() {
        all.forEach(Repository::close);
    }
}
