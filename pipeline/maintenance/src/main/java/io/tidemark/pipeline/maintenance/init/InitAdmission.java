package io.tidemark.pipeline.maintenance.init;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import io.tidemark.sinks.ObjectStore;
import java.time.Clock;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Checks whether a repository may receive the cluster in this data directory. If it has only objects of other systems, it most
 * likely belongs to another cluster and was configured by mistake.
 */
public final class InitAdmission {
    private final @Nullable LocalSystem local;
    private final Mode mode;
    private final Clock clock;
    private final String tool;
    private final Scheduler cpu;

    /** What to do if the system identifier is new to the repository. */
    public enum Mode {
        REFUSE,
        /** The option {@code --new-system}: after pg_upgrade, or an intended initdb. */
        ADMIT
    }

    /** @param local of the data directory; null if there is none, and then nothing is checked */
    public InitAdmission(@Nullable LocalSystem local, Mode mode, Clock clock, String tool, Scheduler cpu) {
        this.local = local;
        this.mode = mode;
        this.clock = clock;
        this.tool = tool;
        this.cpu = cpu;
    }

    /**
     * Fails if the repository has only objects of other systems, unless a new one may be admitted.
     *
     * @param opening is used only for the text of a refusal
     */
    void check(ObjectStore store, Mono<Repository> opening) {
        if (local != null && mode == Mode.REFUSE) {
            awaitDone(Systems.requireAdmitted(store, local.system(), local.postgres(), opening));
        }
    }

    /** Records that the system is production now, if that was requested and the repository knows other systems. */
    void admit(Repository repository) {
        SystemIdentifier system = local == null ? null : local.system();
        if (system != null
                && mode == Mode.ADMIT
                && await(Systems.of(repository.store())
                        .concatWith(Systems.admissions(repository.objects()).flatMapIterable(Map::keySet))
                        .any(other -> !other.equals(system)))) {
            awaitDone(Systems.admit(repository, system, clock.instant(), tool, cpu));
        }
    }
}
