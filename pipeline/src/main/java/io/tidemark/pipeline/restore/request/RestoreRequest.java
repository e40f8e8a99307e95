package io.tidemark.pipeline.restore.request;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.catalog.layout.BackupLabel;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.failure.UsageError;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the user has asked of a restore.
 *
 * @param directory the new data directory, absolute
 * @param inclusion whether the target itself is replayed
 * @param timeline null to find it as {@code follow} says
 * @param atLeast a time or a position that the archived WAL must reach, otherwise there is no plan; null for no such condition
 * @param backup null for the newest backup before the target
 * @param system null if the repository has only one cluster
 * @param locations new directories for tablespaces and for a {@code pg_wal} that lies outside of the data directory, by their
 *     directories on the origin; all absolute
 * @param branches which content to follow, if WAL was archived with several contents
 * @param keys how the keys of pg_tde are used; has no effect on clusters without pg_tde
 * @param onto what may already lie in the directory
 * @param databases the names of the databases that come back with their data; empty for all
 * @param follow how the timeline is found if {@code timeline} is null
 * @param old what the user has said about the cluster that the restore replaces
 * @param standby null unless the server stays in recovery
 */
public record RestoreRequest(
        Path directory,
        RecoveryTarget target,
        Inclusion inclusion,
        Action action,
        Lineage lineage,
        @Nullable TimelineId timeline,
        @Nullable RecoveryTarget atLeast,
        @Nullable BackupLabel backup,
        @Nullable SystemIdentifier system,
        Map<Path, Path> locations,
        List<BranchName> branches,
        KeyChoice keys,
        Onto onto,
        List<String> databases,
        Follow follow,
        OldCluster old,
        @Nullable Standby standby) {
    /** The key of {@code pg_wal} in {@link #locations}. A base backup does not say whether {@code pg_wal} lay elsewhere on the origin. */
    public static final Path WAL = Path.of("pg_wal");

    /** The key in {@link #locations} of a directory below which all go that have no entry of their own. */
    public static final Path ALL_OTHERS = Path.of("*");

    /**
     * How the timeline is found if the user names none. The last two have the same meaning as in PostgreSQL's {@code
     * recovery_target_timeline}.
     */
    public enum Follow {
        /** The timeline that contains the target. */
        TARGET,
        /** The newest timeline. */
        LATEST,
        /** The timeline on which the backup was made. */
        CURRENT
    }

    /** What may already lie in the directory. */
    public enum Onto {
        /** Nothing, or what an interrupted restore has left. */
        NOTHING,
        /** Also a stopped copy of the same cluster. Only files and pages that differ are written ({@code --delta}). */
        STOPPED_CLUSTER,
        /** The cluster itself, which is renamed before anything is written ({@code --in-place}). */
        RENAMED_CLUSTER
    }

    /** Whether the transaction or record at the target is still replayed. */
    public enum Inclusion {
        INCLUSIVE,
        EXCLUSIVE
    }

    /** What the server does when it has reached the target. */
    public enum Action {
        /**
         * The server stays read-only, so that the user can look at the data; {@code pg_wal_replay_resume()} then promotes it.
         * Transactions that are open at the target keep their locks until then: a query on a table that one of them drops or
         * alters waits. This is PostgreSQL's own default.
         */
        PAUSE("pause"),
        /** The server is promoted. Transactions that are open at the target are rolled back. */
        PROMOTE("promote"),
        SHUTDOWN("shutdown");

        private final String word;

        Action(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /** Whether the restored server takes the place of the origin. */
    public enum Lineage {
        /** A copy beside the origin. It does not archive. */
        COPY,
        /** The restored server takes the origin's place, and archives as the origin did. */
        SAME_CLUSTER
    }

    public RestoreRequest {
        locations = Map.copyOf(locations);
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

    /** Makes the request for a server that ends its recovery. */
    public RestoreRequest(
            Path directory,
            RecoveryTarget target,
            Inclusion inclusion,
            Action action,
            Lineage lineage,
            @Nullable TimelineId timeline,
            @Nullable RecoveryTarget atLeast,
            @Nullable BackupLabel backup,
            @Nullable SystemIdentifier system,
            Map<Path, Path> locations,
            List<BranchName> branches,
            KeyChoice keys,
            Onto onto,
            List<String> databases,
            Follow follow,
            OldCluster old) {
        this(
                directory, target, inclusion, action, lineage, timeline, atLeast, backup, system, locations, branches,
                keys, onto, databases, follow, old, null);
    }

    /** Returns the same request for a standby. It belongs to its cluster, and follows the newest timeline unless another one is named. */
    public RestoreRequest asStandby(Standby following) {
        return new RestoreRequest(
                directory,
                target,
                inclusion,
                action,
                Lineage.SAME_CLUSTER,
                timeline,
                atLeast,
                backup,
                system,
                locations,
                branches,
                keys,
                onto,
                databases,
                follow == Follow.TARGET ? Follow.LATEST : follow,
                old,
                following);
    }

    public RestoreRequest withSystem(SystemIdentifier other) {
        return new RestoreRequest(
                directory, target, inclusion, action, lineage, timeline, atLeast, backup, other, locations, branches,
                keys, onto, databases, follow, old, standby);
    }

    /** Returns a request with the defaults of the command line: a copy of all databases, with all archived WAL. */
    public static RestoreRequest latest(Path directory) {
        return new RestoreRequest(
                directory,
                new RecoveryTarget.Latest(),
                Inclusion.INCLUSIVE,
                Action.PROMOTE,
                Lineage.COPY,
                null,
                null,
                null,
                null,
                Map.of(),
                List.of(),
                KeyChoice.ORIGINS,
                Onto.NOTHING,
                List.of(),
                Follow.TARGET,
                OldCluster.NOTHING_SAID);
    }

    /** Returns the same request for a copy of which nothing lies outside of these two directories. */
    public RestoreRequest within(Path data, Path tablespaces) {
        return new RestoreRequest(
                data,
                target,
                inclusion,
                Action.PROMOTE,
                Lineage.COPY,
                timeline,
                atLeast,
                backup,
                system,
                Map.of(ALL_OTHERS, tablespaces),
                branches,
                keys,
                Onto.NOTHING,
                databases,
                follow,
                OldCluster.NOTHING_SAID);
    }

    public RestoreRequest with(List<String> otherDatabases, KeyChoice otherKeys) {
        return new RestoreRequest(
                directory,
                target,
                inclusion,
                action,
                lineage,
                timeline,
                atLeast,
                backup,
                system,
                locations,
                branches,
                otherKeys,
                onto,
                otherDatabases,
                follow,
                old,
                standby);
    }

    public RestoreRequest withTarget(RecoveryTarget other) {
        return new RestoreRequest(
                directory, other, inclusion, action, lineage, timeline, atLeast, backup, system, locations, branches,
                keys, onto, databases, follow, old, standby);
    }

    /** Returns the same request, but recovery ends before a position and promotes the server there. */
    public RestoreRequest endingBefore(Lsn position) {
        return new RestoreRequest(
                directory,
                new RecoveryTarget.Position(position),
                Inclusion.EXCLUSIVE,
                Action.PROMOTE,
                lineage,
                timeline,
                atLeast,
                backup,
                system,
                locations,
                branches,
                keys,
                onto,
                databases,
                follow,
                old,
                standby);
    }

    public RestoreRequest withTimeline(TimelineId other) {
        return new RestoreRequest(
                directory, target, inclusion, action, lineage, other, atLeast, backup, system, locations, branches,
                keys, onto, databases, follow, old, standby);
    }

    /** Returns whether recovery may replay WAL that lies in the old cluster and not in the repository. */
    public boolean mayReplayOldClustersWal() {
        // A standby has the history of its primary, which may never have got these commits.
        return standby == null
                && !old.allows(OldCluster.Consent.WITHOUT_OLD_WAL)
                && (old.walFrom() != null
                        || switch (onto) {
                            case NOTHING -> false;
                            case STOPPED_CLUSTER -> lineage == Lineage.SAME_CLUSTER;
                            case RENAMED_CLUSTER -> true;
                        });
    }

    public RestoreRequest withBackup(BackupLabel other) {
        return new RestoreRequest(
                directory, target, inclusion, action, lineage, timeline, atLeast, other, system, locations, branches,
                keys, onto, databases, follow, old, standby);
    }

    public RestoreRequest withInclusion(Inclusion other) {
        return new RestoreRequest(
                directory, target, other, action, lineage, timeline, atLeast, backup, system, locations, branches, keys,
                onto, databases, follow, old, standby);
    }
}
