package io.tidemark.pipeline.engine.operation;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.failure.DeadlinePassed;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.StoreFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Opens all repositories of a cluster to write to them. */
public final class OpenedRepositories {
    /** Time limit for opening an optional repository. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    private final CommandContext context;
    private final ClusterSettings cluster;
    private final LeftOut leftOut;

    /** Is called for each optional repository that does not open. */
    @FunctionalInterface
    public interface LeftOut {
        void tell(String repository, Throwable why);
    }

    public OpenedRepositories(CommandContext context, ClusterSettings cluster, LeftOut leftOut) {
        this.context = context;
        this.cluster = cluster;
        this.leftOut = leftOut;
    }

    /**
     * Opens the repositories; the subscriber closes them. Fails with the first required repository that does not open, or that
     * belongs to another cluster. An optional repository that does not open or does not answer is left out and reported. At
     * least one has to open.
     */
    public Mono<List<Repository>> open() {
        return Mono.defer(() -> {
            List<Repository> opened = new ArrayList<>();
            return Flux.fromIterable(context.configuration().repositories(List.of()))
                    .transform(inTurn(settings -> open(settings, opened)))
                    .then(Mono.<List<Repository>>fromSupplier(() -> requireOne(opened)))
                    .doOnError(error -> opened.forEach(Repository::close))
                    .doOnCancel(() -> opened.forEach(Repository::close));
        });
    }

    /** Closes the repositories, which wipes their keys. */
    public static Mono<Void> close(List<Repository> opened) {
        return Mono.fromRunnable(() -> opened.forEach(Repository::close));
    }

    private Mono<Void> open(RepositorySettings settings, List<Repository> opened) {
        Mono<Void> opening = inTime(settings, context.open(cluster, settings), context.cpu())
                .doOnNext(repository -> add(repository, opened))
                .then();
        return settings.required()
                ? opening
                : opening.onErrorResume(error -> Mono.fromRunnable(() -> leftOut.tell(settings.name(), error)));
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

    private static void add(Repository repository, List<Repository> opened) {
        if (!opened.isEmpty()
                && !opened.get(0).marker().cluster().equals(repository.marker().cluster())) {
            String first = opened.get(0).toString();
            String text = repository + " is of cluster " + repository.marker().cluster() + ", " + first + " of "
                    + opened.get(0).marker().cluster();
            repository.close();
            throw new IntegrityFailed(text, "one of the configured directories belongs to another cluster");
        }
        opened.add(repository);
    }

    private static List<Repository> requireOne(List<Repository> opened) {
        if (opened.isEmpty()) {
            throw new StoreFailed("no repository could be opened");
        }
        return opened;
    }
}
