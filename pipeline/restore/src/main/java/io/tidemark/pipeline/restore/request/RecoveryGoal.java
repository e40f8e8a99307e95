package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a restore is to recover: the state of the cluster, and the backup and the WAL that lead to it.
 *
 * @param inclusion whether the target itself is replayed
 * @param timeline null to find it as {@code follow} says
 * @param follow how the timeline is found if {@code timeline} is null
 * @param atLeast a time or a position that the archived WAL must reach, otherwise there is no plan; null for no such condition
 * @param backup null for the newest backup before the target
 * @param system null to choose it by the target
 * @param branches which content to follow, if WAL was archived with several contents
 * @param databases the names of the databases that come back with their data; empty for all
 * @param incomplete whether a backup is restored that lacks a part of its cluster
 */
public record RecoveryGoal(
        RecoveryTarget target,
        Inclusion inclusion,
        @Nullable TimelineId timeline,
        Follow follow,
        @Nullable RecoveryTarget atLeast,
        @Nullable BackupLabel backup,
        @Nullable SystemIdentifier system,
        List<BranchName> branches,
        List<String> databases,
        Incomplete incomplete) {
    /** All databases, with all archived WAL. */
    public static final RecoveryGoal LATEST = new RecoveryGoal(
            new RecoveryTarget.Latest(),
            Inclusion.INCLUSIVE,
            null,
            Follow.TARGET,
            null,
            null,
            null,
            List.of(),
            List.of());

    /**
     * How the timeline is found if the user names none. {@link #LATEST} and {@link #CURRENT} have the same meaning as in PostgreSQL's {@code
     * recovery_target_timeline}.
     */
    public enum Follow {
        /** The timeline that contains the target. */
        TARGET,
        /** The newest timeline. */
        LATEST,
        /** The timeline on which the backup was made. */
        CURRENT,
        /** Tidemark has chosen the timeline already, as for {@code --before}. */
        CHOSEN
    }

    /** Whether the transaction or record at the target is still replayed. */
    public enum Inclusion {
        INCLUSIVE,
        EXCLUSIVE
    }

    public enum Incomplete {
        REFUSED,
        ALLOWED
    }

    /** A goal for which the backup must hold a whole cluster. */
    public RecoveryGoal(
            RecoveryTarget target,
            Inclusion inclusion,
            @Nullable TimelineId timeline,
            Follow follow,
            @Nullable RecoveryTarget atLeast,
            @Nullable BackupLabel backup,
            @Nullable SystemIdentifier system,
            List<BranchName> branches,
            List<String> databases) {
        this(target, inclusion, timeline, follow, atLeast, backup, system, branches, databases, Incomplete.REFUSED);
    }

    public RecoveryGoal {
        branches = List.copyOf(branches);
        databases = List.copyOf(databases);
        if (atLeast != null
                && atLeast.kind() != RecoveryTarget.Kind.TIME
                && atLeast.kind() != RecoveryTarget.Kind.LSN) {
            throw new UsageError("--at-least is a time or a position, not " + atLeast.kind());
        }
        if (inclusion == Inclusion.EXCLUSIVE && !target.kind().mayExclude()) {
            throw new UsageError(
                    "--exclusive has no meaning for target " + target.kind(), "it is for --time, --lsn and --xid");
        }
    }

    public RecoveryGoal withTarget(RecoveryTarget other) {
        return new RecoveryGoal(
                other, inclusion, timeline, follow, atLeast, backup, system, branches, databases, incomplete);
    }

    public RecoveryGoal withBranches(List<BranchName> others) {
        return new RecoveryGoal(
                target, inclusion, timeline, follow, atLeast, backup, system, others, databases, incomplete);
    }

    public RecoveryGoal withInclusion(Inclusion other) {
        return new RecoveryGoal(
                target, other, timeline, follow, atLeast, backup, system, branches, databases, incomplete);
    }

    /** Returns the goal on a timeline that Tidemark has found, unless it is the one that the user has named. */
    public RecoveryGoal withTimeline(TimelineId other) {
        Follow how = other.equals(timeline) || follow != Follow.TARGET ? follow : Follow.CHOSEN;
        return new RecoveryGoal(
                target, inclusion, other, how, atLeast, backup, system, branches, databases, incomplete);
    }

    public RecoveryGoal withFollow(Follow other) {
        return new RecoveryGoal(
                target, inclusion, timeline, other, atLeast, backup, system, branches, databases, incomplete);
    }

    public RecoveryGoal withBackup(BackupLabel other) {
        return new RecoveryGoal(
                target, inclusion, timeline, follow, atLeast, other, system, branches, databases, incomplete);
    }

    public RecoveryGoal withSystem(SystemIdentifier other) {
        return new RecoveryGoal(
                target, inclusion, timeline, follow, atLeast, backup, other, branches, databases, incomplete);
    }

    public RecoveryGoal allowingIncomplete() {
        return new RecoveryGoal(
                target, inclusion, timeline, follow, atLeast, backup, system, branches, databases, Incomplete.ALLOWED);
    }

    public RecoveryGoal withDatabases(List<String> other) {
        return new RecoveryGoal(
                target, inclusion, timeline, follow, atLeast, backup, system, branches, other, incomplete);
    }
}
