package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.control.Await.sequential;

import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.stage.Compress;
import java.time.Clock;
import reactor.core.publisher.Mono;

/**
 * Applies a cluster's retention policy to one repository. A backup that no rule keeps is only marked at first. It is deleted by
 * the first run after its grace time, because a running recovery leaves no trace in a repository: only the grace time protects
 * it. Without a policy nothing is deleted.
 *
 * <p>A run may be killed at any moment, and several may run at once. One put decides each step, and the next run continues.
 */
public final class Expiry {
    private final RetentionPolicy policy;
    private final MarkWriter writer;
    private final Mode mode;

    /** Whether anything is changed. */
    public enum Mode {
        DRY_RUN,
        EXPIRE
    }

    /** @param tool Tidemark's name and version, stored with each mark */
    public Expiry(RetentionPolicy policy, Compress compress, String tool, Clock clock, Mode mode) {
        this.policy = policy;
        this.writer = new MarkWriter(compress, tool, clock);
        this.mode = mode;
    }

    /**
     * @return what was decided and done. Objects that the store refuses to delete are counted; other errors of the store end
     *     the run
     */
    public Mono<ExpiryReport> run(Repository repository) {
        return Mono.defer(() -> {
            ExpiryCount count = new ExpiryCount();
            Mono<Void> work = !policy.isSet()
                    ? Mono.empty()
                    : sequential(() -> RootInfo.of(repository))
                            .zipWhen(info -> new KnownTimelines(repository).of(info))
                            .flatMap(found -> new KnownTimelines(repository)
                                    .lines(found.getT1(), found.getT2())
                                    .flatMap(new ExpiryRun(
                                            repository,
                                            found.getT1(),
                                            found.getT2(),
                                            policy,
                                            writer,
                                            new Deletion(repository, mode, count))::run));
            return work.then(Mono.fromSupplier(() -> count.report(repository.name())));
        });
    }
}
