package io.tidemark.pipeline.restore.draft;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.restore.branch.BackupElsewhere;
import io.tidemark.pipeline.restore.branch.BranchChoice;
import io.tidemark.pipeline.restore.branch.WalBranch;
import io.tidemark.pipeline.restore.history.TargetChoice;
import io.tidemark.pipeline.restore.log.ReplayedLog;
import io.tidemark.pipeline.restore.log.TargetSearch;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreSource;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one timeline says about a transaction's number. After a fork, the same number may stand for different transactions.
 *
 * @param commit where the transaction committed on the way to this timeline; null if it did not, or if that is not known
 */
record TransactionPlace(
        TimelineId timeline, Sign sign, @Nullable WalLocation commit) {

    enum Sign {
        COMMITTED,
        /** The number may be used there: it was rolled back, or some WAL could not be searched. */
        POSSIBLE,
        ABSENT
    }

    /** Searches the request's transaction on the way to one timeline. */
    static TransactionPlace on(
            TimelineId timeline, RestoreSource source, RecoveryGoal goal, ClusterReader.StoredCluster cluster) {
        RecoveryGoal along = goal.withTimeline(timeline);
        Timelines timelines = cluster.timelines();
        TargetChoice.Choice choice = new TargetChoice(timelines, cluster.backups(), along).choose();
        TimelinePath path = choice.path();
        WalReach reach = timelines.reach(path, choice.backup().redo());
        try {
            WalBranch branch = new BranchChoice(source, along, cluster.system(), timelines, choice)
                    .along(reach, reach.end(timelines.size()));
            ReplayedLog log = new ReplayedLog(source, cluster.system(), timelines.size(), path, branch);
            Lsn commit = new TargetSearch(
                            log, cluster.redosOn(path), branch.wal().end(timelines.size()))
                    .find(goal.target())
                    .orElse(null);
            if (commit != null) {
                return new TransactionPlace(
                        timeline, Sign.COMMITTED, new WalLocation(path.history().ownerOf(commit), commit));
            }
            return new TransactionPlace(
                    timeline,
                    branch.wal().gaps().isEmpty() && log.unread().isEmpty() ? Sign.ABSENT : Sign.POSSIBLE,
                    null);
        } catch (RefusedForSafety | IntegrityFailed | BackupElsewhere why) {
            return new TransactionPlace(timeline, Sign.POSSIBLE, null);
        }
    }

    /**
     * Returns the timeline to follow; empty if the user must choose. If none has a commit, the search on the returned one says why.
     *
     * @param places newest timeline first
     */
    static Optional<TimelineId> only(List<TransactionPlace> places) {
        List<TransactionPlace> used =
                places.stream().filter(place -> place.sign != Sign.ABSENT).toList();
        long meanings = used.stream()
                .map(place -> Optional.ofNullable(place.commit))
                .distinct()
                .count();
        return meanings > 1 ? Optional.empty() : Optional.of((used.isEmpty() ? places : used).get(0).timeline);
    }
}
