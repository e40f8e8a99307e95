package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import java.time.Duration;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Guards a restore from optional repositories alone. Such a repository may have got each segment from another server, and only a required one
 * is certain to have the conflicting WAL that shows this. One that does not answer soon is passed over, because its loss may be the reason
 * for the restore.
 */
record UnaskedRepositories(RestoreSources sources) {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Fails if the plan replays WAL that a required repository knows to be written twice, and nobody has chosen a branch. Blocks. */
    void requireNoConflict(RestorePlan plan) {
        Draft draft = plan.draft();
        RecoveryGoal goal = plan.request().goal();
        TimelineId timeline = draft.path().timeline();
        if (sources.repositories().stream().anyMatch(UnaskedRepositories::isRequired)
                || draft.system().conflictOn(timeline).isPresent()
                || draft.system().marks().branches().containsKey(timeline)
                || goal.branches().stream().anyMatch(named -> named.timeline().equals(timeline))) {
            return;
        }
        for (RepositorySettings other : sources.site().configuration().repositories(List.of())) {
            for (Conflict conflict : isRequired(other) ? conflicts(other, draft) : List.<Conflict>of()) {
                if (conflict.timeline().equals(timeline)
                        && conflict.first().start(draft.segmentSize()).isBefore(draft.replayEnd())
                        && !(goal.backup() != null && conflict.disputes(draft.backup()))) {
                    throw new RefusedForSafety(
                            "repository \"" + other.name() + "\" has conflicting WAL from "
                                    + conflict.refused().file() + " on, and \""
                                    + draft.source().name() + "\" may have the WAL of either server",
                            "without --repository, the restore lists the branches. Choose one with --branch");
                }
            }
        }
    }

    private static boolean isRequired(RepositorySettings repository) {
        return repository.requirement() == Requirement.REQUIRED;
    }

    private List<Conflict> conflicts(RepositorySettings other, Draft draft) {
        return await(Mono.usingWhen(
                        sources.opening(other),
                        opened -> sequential(
                                () -> new Inventory(opened, draft.system().system()).conflicts(TimelineMarks.NONE)),
                        opened -> Mono.fromRunnable(opened::close))
                .timeout(PATIENCE, sources.site().files())
                .onErrorReturn(List.of()));
    }
}
