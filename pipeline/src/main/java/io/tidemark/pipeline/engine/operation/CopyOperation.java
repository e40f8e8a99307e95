package io.tidemark.pipeline.engine.operation;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.maintenance.copy.Copy;
import io.tidemark.pipeline.maintenance.copy.CopyReport;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.stage.Compress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Copies what one repository of a cluster lacks from another one. The result says what was copied, and what could not be. */
public final class CopyOperation {
    private final CommandContext context;
    private final ClusterSettings cluster;

    /**
     * @param to the repository to fill
     * @param from repositories to read from: the first one that opens is used; at least one
     */
    public record Request(RepositorySettings to, List<RepositorySettings> from, Share share) {
        public Request {
            from = List.copyOf(from);
            if (from.isEmpty()) {
                throw new IllegalArgumentException("a copy was asked of no repository");
            }
        }
    }

    /** A copy between two repositories that are open. */
    public static final class Ready {
        private final Copy copy;
        private final Repository from;
        private final Repository to;
        private final Share share;

        private Ready(Copy copy, Repository from, Repository to, Share share) {
            this.copy = copy;
            this.from = from;
            this.to = to;
            this.share = share;
        }

        /** Returns what would be copied. Writes nothing. */
        public Mono<CopyReport> plan() {
            return copy.plan(from, to, share);
        }

        public Mono<CopyReport> run(Progress progress) {
            return copy.run(from, to, share, progress);
        }
    }

    public CopyOperation(CommandContext context, ClusterSettings cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /**
     * Opens both repositories, and closes them when the work has ended. If no source opens, it fails with the failure of the
     * first one.
     *
     * @param work {@link Ready#plan} or {@link Ready#run}
     */
    public Mono<CopyReport> opened(Request request, Function<Ready, Mono<CopyReport>> work) {
        return Mono.usingWhen(
                context.open(cluster, request.to()),
                to -> Mono.usingWhen(
                        firstThatOpens(request.from()),
                        from -> work.apply(new Ready(copy(), from, to, request.share())),
                        CopyOperation::close),
                CopyOperation::close);
    }

    /** Returns the object that copies, for a caller that has opened the repositories itself. */
    public Copy copy() {
        return new Copy(
                context.keysets(cluster),
                new Compress(context.configuration().compression().level(), context.cpu()),
                "tidemark " + ProductVersion.text(),
                context.clock());
    }

    private Mono<Repository> firstThatOpens(List<RepositorySettings> sources) {
        return Mono.defer(() -> {
            List<Throwable> failures = new ArrayList<>();
            return Flux.fromIterable(sources)
                    .transform(inTurn(
                            settings -> context.open(cluster, settings).onErrorResume(failure -> {
                                failures.add(failure);
                                return Mono.empty();
                            }),
                            1))
                    .next()
                    .switchIfEmpty(Mono.defer(() -> Mono.error(failures.get(0))));
        });
    }

    private static Mono<Void> close(Repository repository) {
        return Mono.fromRunnable(repository::close);
    }
}
