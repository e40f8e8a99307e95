package io.tidemark.pipeline.restore.draft;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.log.Commits;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.restore.history.Restorable;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds commits up to a target's time that the chosen timeline does not have.
 *
 * <p>A restore to a time goes on along a timeline that began later, if that one has all complete segments of its parent. But the
 * parent's last segment, the {@code .partial} file, may hold commits behind the branch point, for example those that an earlier
 * restore has left out.
 */
final class LeftOutCommits {
    private final StoredSegments segments;
    private final Restorable system;
    private final Timelines timelines;
    private final RecoveryGoal goal;

    LeftOutCommits(RestoreSource source, Restorable system, Timelines timelines, RecoveryGoal goal) {
        this.segments = WalView.archived(source.objects(), system.system());
        this.system = system;
        this.timelines = timelines;
        this.goal = goal;
    }

    /** @throws BranchUndecided if the cluster had commits at the target's time that this path lacks, or may have had */
    void requireNone(TimelinePath path) {
        if (!(goal.target() instanceof RecoveryTarget.Time target)) {
            return;
        }
        for (TimelinePath.Leg leg : path.legs().subList(0, path.legs().size() - 1)) {
            TimelineId next = path.after(leg.timeline()).orElseThrow();
            if (timelines
                    .known(next)
                    .map(StoredHistory::begun)
                    .filter(target.time()::isBefore)
                    .isPresent()) {
                Lsn branch = requireNonNull(leg.end());
                WalSegmentName last = WalSegmentName.of(leg.timeline(), branch, timelines.size());
                sign(last, branch, target.time()).ifPresent(sign -> {
                    throw refusal(last, next, path, sign);
                });
            }
        }
    }

    private Optional<String> sign(WalSegmentName last, Lsn branch, Instant target) {
        List<Flux<ByteBuf>> contents = new ArrayList<>(awaitList(segments.partials(last, timelines.size())));
        system.unarchived().partial(last).ifPresent(contents::add);
        for (Flux<ByteBuf> content : contents) {
            Optional<String> sign = awaitOptional(Commits.first(last, timelines.size(), content, branch)
                    .filter(time -> goal.inclusion() == RecoveryGoal.Inclusion.EXCLUSIVE
                            ? time.isBefore(target)
                            : !time.isAfter(target))
                    .map(time -> "has a commit of " + TargetTime.setting(time))
                    .onErrorResume(
                            Unreadable::isDamagedOrWithoutKey,
                            why -> Mono.just("may have such commits, and cannot be read: " + why.getMessage())));
            if (sign.isPresent()) {
                return sign;
            }
        }
        return Optional.empty();
    }

    private static BranchUndecided refusal(WalSegmentName last, TimelineId next, TimelinePath path, String sign) {
        return new BranchUndecided(new RefusedForSafety(
                "timeline " + next.number() + " has left out what timeline "
                        + last.timeline().number() + " committed last before the target's time: " + last + ".partial "
                        + sign,
                "--timeline " + path.timeline().number() + " restores without these commits. Recovery reads a .partial"
                        + " file only up to the branch point; docs/recover/timeline.md says how to recover its rows"));
    }
}
