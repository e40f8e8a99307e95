package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.branch.Conflict;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.TimelineMarks;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;

/**
 * Guards a restore from optional repositories alone. Such a repository may have got each segment from another server, and only a required one
 * is certain to have the conflicting WAL that shows this. One that does not answer stops nothing, because its loss may be the reason
 * for the restore.
 */
record UnaskedRepositories(RestoreSources sources) {

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /**
     * Fails if the plan replays WAL that a required repository knows to be written twice, and nobody has chosen a branch. Blocks.
     *
     * @return the plan, with a note for each required repository that does not answer
     */
    RestorePlan requireNoConflict(RestorePlan plan) {
        Draft draft = plan.draft();
        RecoveryGoal goal = plan.request().goal();
        TimelineId timeline = draft.path().timeline();
        if (sources.repositories().stream().anyMatch(RepositorySettings::required)
                || draft.system().conflictOn(timeline).isPresent()
                || draft.system().marks().branches().containsKey(timeline)
                || goal.branches().stream().anyMatch(named -> named.timeline().equals(timeline))) {
            return plan;
        }
        List<String> notes = new ArrayList<>();
        for (RepositorySettings other : sources.site().configuration().repositories(List.of())) {
            if (other.required()) {
                awaitOptional(conflicts(other, draft))
                        .ifPresentOrElse(
                                conflicts -> conflicts.forEach(one -> requireNotReplayed(one, other, plan)),
                                () -> notes.add(
                                        "the required repository \"" + other.name() + "\" does not answer. \""
                                                + draft.source().name()
                                                + "\" may lack its last commits. If a clone of the server has ever archived, check that the restored rows are production's"));
            }
        }
        return plan.withNotes(notes);
    }

    private static void requireNotReplayed(Conflict conflict, RepositorySettings other, RestorePlan plan) {
        Draft draft = plan.draft();
        if (conflict.timeline().equals(draft.path().timeline())
                && conflict.first().start(draft.segmentSize()).isBefore(draft.replayEnd())
                && !(plan.request().goal().backup() != null && conflict.disputes(draft.backup()))) {
            throw new RefusedForSafety(
                    "repository \"" + other.name() + "\" has conflicting WAL from "
                            + conflict.refused().file() + " on, and \""
                            + draft.source().name() + "\" may have the WAL of either server",
                    "without --repository, the restore lists the branches. Choose one with --branch");
        }
    }

    /** Empty if the repository does not answer. Once it is open, its listing may take as long as the store's own deadlines allow. */
    private Mono<List<Conflict>> conflicts(RepositorySettings other, Draft draft) {
        return Mono.usingWhen(
                        sources.opening(other).timeout(PATIENCE, sources.site().files()),
                        opened -> sequential(
                                () -> new Inventory(opened, draft.system().system()).conflicts(TimelineMarks.NONE)),
                        opened -> Mono.fromRunnable(opened::close))
                .onErrorComplete();
    }
}
