package io.tidemark.pipeline.restore.draft;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.repository.catalog.recovery.ParallelTimelines;
import io.tidemark.pipeline.repository.catalog.recovery.TimelineStart;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Compares the drafts of several repositories. Above all, it keeps a restore to the latest point from using a repository that lags behind, because a
 * better one has failed: it would end with 0 and without the last commits. Every other target is looked up in the WAL, so a repository either has it or
 * not.
 */
public final class DraftComparison {
    private DraftComparison() {}

    /**
     * Removes the drafts of optional repositories that know nothing of a conflict in a required one. Fails if one of them reaches further, because
     * what it has beyond may be production's, or a clone's.
     */
    public static void leaveOutUnaware(RecoveryGoal goal, List<Draft> drafts, List<String> required) {
        Predicate<Draft> isRequired = draft -> required.contains(draft.source().name());
        for (Draft aware : drafts.stream().filter(isRequired).toList()) {
            TimelineId timeline = aware.path().timeline();
            List<Draft> unaware = drafts.stream()
                    .filter(isRequired.negate())
                    .filter(draft -> draft.path().timeline().equals(timeline)
                            && aware.system().conflictOn(timeline).isPresent()
                            && draft.system().conflictOn(timeline).isEmpty())
                    .toList();
            for (Draft other : unaware) {
                if (isLatest(goal) && other.end().isAfter(aware.end())) {
                    throw new BranchUndecided(new RefusedForSafety(
                            "repository \"" + aware.source().name() + "\" has conflicting WAL, and \""
                                    + other.source().name() + "\" has later WAL, up to " + other.end()
                                    + ", which may be from either server",
                            "restore from each into a directory of its own, and compare: --repository "
                                    + ShellWord.of(aware.source().name()) + " or --repository "
                                    + ShellWord.of(other.source().name())));
                }
            }
            drafts.removeAll(unaware);
        }
    }

    /**
     * Sorts the drafts by how far they reach, and then by whether they need something that is damaged. A draft whose WAL goes on where the newest timeline has branched off comes after all others, however far it
     * reaches: its repository does not know of the promotion, and has what the old primary wrote afterwards.
     */
    public static void sortBestFirst(List<Draft> drafts) {
        drafts.stream()
                .max(Comparator.comparing(draft -> draft.path().timeline()))
                .ifPresent(newest -> drafts.sort(Comparator.comparing((Draft draft) -> !newest.passesEndOf(draft))
                        .thenComparing(Draft::end, Comparator.reverseOrder())
                        .thenComparing(Draft::meetsDamage)));
    }

    /**
     * Fails with {@link BranchUndecided} if a draft has commits that the best one lacks, and that are newer than its timeline. A trial may have archived
     * into one repository, while only another one has the later commits of production. {@link ParallelTimelines} does the same within one repository.
     *
     * @param drafts the best one first
     */
    public static void requireNoneParallel(RecoveryGoal goal, List<Draft> drafts) {
        if (drafts.size() < 2
                || goal.timeline() != null
                || goal.follow() != RecoveryGoal.Follow.TARGET
                || !isLatest(goal) && goal.target().kind() != RecoveryTarget.Kind.TIME) {
            return;
        }
        Draft best = drafts.get(0);
        for (Draft other : drafts) {
            TimelineId timeline = other.path().timeline();
            Instant last = other.lastCommit();
            TimelineId newer =
                    best.passesEndOf(other) ? null : best.path().after(timeline).orElse(null);
            if (last == null
                    || newer == null
                    || best.system()
                            .marks()
                            .and(other.system().marks())
                            .abandoned()
                            .contains(timeline)) {
                continue;
            }
            Instant begun = new TimelineStart(
                            best.source().objects(), best.system().system(), best.segmentSize())
                    .atTheLatest(newer)
                    .orElse(null);
            if (begun != null && last.isAfter(begun)) {
                String sign =
                        "repository \"" + other.source().name() + "\" has a transaction of " + TargetTime.setting(last);
                throw ParallelTimelines.undecided(
                        best.path().timeline(),
                        List.of(new ParallelTimelines.Parallel(timeline, newer, begun, sign)),
                        best.tree());
            }
        }
    }

    /**
     * Fails if a repository is used in place of one whose WAL reaches further.
     *
     * @param why why the better repository cannot be used
     */
    public static void requireAsFar(RecoveryGoal goal, Draft used, Draft better, Throwable why) {
        boolean asFar = used.passesEndOf(better) && !used.end().isBefore(better.end());
        if (isLatest(goal) && !asFar) {
            throw refusal(
                    used,
                    "its WAL ends at " + used.end() + ", and that of \""
                            + better.source().name() + "\" at " + better.end(),
                    why);
        }
    }

    /**
     * Fails if an optional repository is used although no required one has shown how far the WAL goes. The old cluster's own last
     * WAL shows that too.
     *
     * @param why why a required repository cannot be used
     */
    public static void requireComplete(RecoveryGoal goal, Draft optional, Throwable why) {
        if (isLatest(goal)
                && optional.system()
                        .unarchived()
                        .lastWrite(optional.wal().through())
                        .isEmpty()) {
            Instant last = optional.lastCommit();
            throw refusal(
                    optional,
                    "it is optional and may lag behind"
                            + (last == null ? "" : "; its last transaction is from " + TargetTime.setting(last)),
                    why);
        }
    }

    private static boolean isLatest(RecoveryGoal goal) {
        return goal.target().kind() == RecoveryTarget.Kind.LATEST;
    }

    private static RefusedForSafety refusal(Draft used, String lag, Throwable why) {
        String name = used.source().name();
        return new RefusedForSafety(
                "repository \"" + name + "\" may not have the last commits: " + lag
                        + ". The better repository cannot be used: " + why.getMessage(),
                "bring that repository back, or restore what this one has: --repository " + ShellWord.of(name),
                why);
    }
}
