package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.control.Await.sequential;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.restore.RecoveryTarget;
import io.tidemark.pipeline.restore.RestoreRequest;
import io.tidemark.pipeline.restore.history.ParallelTimelines;
import io.tidemark.pipeline.restore.history.TimelineStart;
import io.tidemark.pipeline.restore.time.TargetTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Compares the drafts of several repositories, as {@link ParallelTimelines} does within one. A trial may have archived into one
 * repository, while only another one has the later commits of production.
 */
public final class ParallelDrafts {

    private ParallelDrafts() {}

    /**
     * Fails with {@link BranchUndecided} if a draft has commits that the best one lacks, and that are newer than its timeline.
     *
     * @param drafts the best one first
     */
    public static Mono<Void> requireNone(RestoreRequest request, List<RestorePlan.Draft> drafts) {
        if (drafts.size() < 2
                || request.timeline() != null
                || request.follow() != RestoreRequest.Follow.TARGET
                || request.target().kind() != RecoveryTarget.Kind.LATEST
                        && request.target().kind() != RecoveryTarget.Kind.TIME) {
            return Mono.empty();
        }
        RestorePlan.Draft best = drafts.get(0);
        return Flux.fromIterable(drafts)
                .filter(other ->
                        !best.path().contains(new WalLocation(other.path().timeline(), other.end())))
                .transform(inTurn(other -> parallel(best, other), 1))
                .next()
                .flatMap(found ->
                        Mono.error(ParallelTimelines.undecided(best.path().timeline(), List.of(found), best.tree())));
    }

    private static Mono<ParallelTimelines.Parallel> parallel(RestorePlan.Draft best, RestorePlan.Draft other) {
        TimelineId timeline = other.path().timeline();
        Instant last = other.lastCommit();
        Optional<TimelineId> newer = best.path().after(timeline);
        if (last == null
                || newer.isEmpty()
                || best.system().marks().and(other.system().marks()).abandoned().contains(timeline)) {
            return Mono.empty();
        }
        String sign = "repository \"" + other.source().name() + "\" has a transaction of " + TargetTime.setting(last);
        return sequential(() -> new TimelineStart(best.source(), best.system().system(), best.segmentSize())
                        .atTheLatest(newer.get())
                        .orElse(null))
                .filter(last::isAfter)
                .map(begun -> new ParallelTimelines.Parallel(timeline, newer.get(), begun, sign));
    }
}
