package io.tidemark.pipeline.engine.operation;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.BackupLabel;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.maintenance.expire.Abandonment;
import io.tidemark.pipeline.maintenance.expire.Expiry;
import io.tidemark.pipeline.maintenance.expire.ExpiryReport;
import io.tidemark.pipeline.maintenance.expire.HoldReport;
import io.tidemark.pipeline.maintenance.expire.Holds;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.stage.Compress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Applies the retention policy of a cluster to its repositories, and holds or releases single backups. */
public final class ExpireOperation {
    private final CommandContext context;
    private final ClusterSettings cluster;

    public ExpireOperation(CommandContext context, ClusterSettings cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    /** Returns whether the cluster has a policy in a repository. Without one, nothing is ever deleted there. */
    public boolean isSet(String repository) {
        return policy(repository).isSet();
    }

    private RetentionPolicy policy(String repository) {
        return RetentionPolicy.of(
                cluster,
                context.configuration().repositories(List.of(repository)).get(0));
    }

    /**
     * Opens the repositories one after the other. If some fail, the others are still done, and the first failure comes at the
     * end.
     */
    public Flux<ExpiryReport> run(List<RepositorySettings> repositories, Expiry.Mode mode) {
        return each(repositories, repository -> run(repository, mode));
    }

    /** Applies the policy to a repository that is open. */
    public Mono<ExpiryReport> run(Repository repository, Expiry.Mode mode) {
        return new Expiry(policy(repository.name()), compress(), tool(), context.clock(), mode).run(repository);
    }

    /**
     * Keeps a backup for ever in each repository that has it. A backup that has expired, but was not deleted yet, comes back.
     */
    public Flux<HoldReport> hold(List<RepositorySettings> repositories, BackupLabel label) {
        return each(repositories, repository -> hold(repository, label));
    }

    /** Keeps a backup for ever in a repository that is open. */
    public Mono<HoldReport> hold(Repository repository, BackupLabel label) {
        return holds().hold(repository, label);
    }

    /** Ends the hold of a backup, so that the policy decides about it again. */
    public Flux<HoldReport> release(List<RepositorySettings> repositories, BackupLabel label) {
        return each(repositories, repository -> holds().release(repository, label));
    }

    /**
     * Records a decision about a timeline in the repositories, and emits their names. If some do not open, the others still get it,
     * and the first failure comes at the end.
     *
     * @param system null if only one system has this timeline
     */
    public Flux<String> decide(
            List<RepositorySettings> repositories,
            @Nullable SystemIdentifier system,
            TimelineId timeline,
            Abandonment.Decision decision) {
        return Flux.using(
                ArrayList<Repository>::new,
                opened -> {
                    List<Throwable> failures = new ArrayList<>();
                    Flux<String> recorded = Flux.defer(() -> opened.isEmpty()
                            ? Flux.empty()
                            : new Abandonment(compress(), tool(), context.clock())
                                    .record(opened, system, timeline, decision));
                    return Flux.fromIterable(repositories)
                            .transform(inTurn(
                                    settings -> context.open(cluster, settings)
                                            .doOnNext(opened::add)
                                            .doOnError(failures::add)
                                            .onErrorComplete(),
                                    1))
                            .thenMany(recorded)
                            .concatWith(
                                    Mono.defer(() -> failures.isEmpty() ? Mono.empty() : Mono.error(failures.get(0))));
                },
                opened -> opened.forEach(Repository::close));
    }

    private <T> Flux<T> each(List<RepositorySettings> repositories, Function<Repository, Mono<T>> work) {
        return Flux.defer(() -> {
            AtomicReference<@Nullable Throwable> first = new AtomicReference<>();
            return Flux.fromIterable(repositories)
                    .transform(inTurn(
                            settings -> Mono.usingWhen(
                                            context.open(cluster, settings),
                                            work,
                                            opened -> Mono.fromRunnable(opened::close))
                                    .onErrorResume(failure -> {
                                        first.compareAndSet(null, failure);
                                        return Mono.empty();
                                    }),
                            1))
                    .concatWith(Mono.defer(() -> {
                        Throwable failure = first.get();
                        return failure == null ? Mono.empty() : Mono.error(failure);
                    }));
        });
    }

    private Holds holds() {
        return new Holds(compress(), tool(), context.clock());
    }

    private Compress compress() {
        return new Compress(context.configuration().compression().level(), context.cpu());
    }

    private static String tool() {
        return "tidemark " + ProductVersion.text();
    }
}
