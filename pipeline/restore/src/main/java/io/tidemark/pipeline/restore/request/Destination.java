package io.tidemark.pipeline.restore.request;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a restore puts the cluster, and as what kind of server.
 *
 * @param directory the new data directory, absolute
 * @param locations new directories for tablespaces and for a {@code pg_wal} that lies outside of the data directory, by their
 *     directories on the origin; all absolute
 * @param onto what may already lie in the directory
 * @param old what the user has said about the cluster that the restore replaces
 * @param standby null unless the server stays in recovery
 * @param keys how the keys of pg_tde are used; has no effect on clusters without pg_tde
 * @param becomes null unless the copy becomes another cluster of the configuration
 * @param instant null unless the server starts before all files are restored
 */
public record Destination(
        Path directory,
        Map<Path, Path> locations,
        Onto onto,
        OldCluster old,
        Lineage lineage,
        Action action,
        @Nullable Standby standby,
        KeyChoice keys,
        ConfigChoice config,
        @Nullable OtherCluster becomes,
        @Nullable InstantRecovery instant) {
    /** The key of {@code pg_wal} in {@link #locations}. A base backup does not say whether {@code pg_wal} lay elsewhere on the origin. */
    public static final Path WAL = Path.of("pg_wal");

    /** The key in {@link #locations} of a directory below which all go that have no entry of their own. */
    public static final Path ALL_OTHERS = Path.of("*");

    /** What may already lie in the directory. */
    public enum Onto {
        /** Nothing, or what an interrupted restore has left. */
        NOTHING,
        /** Also a stopped copy of the same cluster. Only files and pages that differ are written ({@code --delta}). */
        STOPPED_CLUSTER,
        /** The cluster itself, which is renamed before anything is written ({@code --in-place}). */
        RENAMED_CLUSTER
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
        /** A copy beside the origin. It does not archive, unless it becomes an {@link OtherCluster}. */
        COPY,
        /** The restored server takes the origin's place, and archives as the origin did. */
        SAME_CLUSTER
    }

    public Destination {
        locations = Map.copyOf(locations);
    }

    public Destination(
            Path directory,
            Map<Path, Path> locations,
            Onto onto,
            OldCluster old,
            Lineage lineage,
            Action action,
            @Nullable Standby standby,
            KeyChoice keys) {
        this(directory, locations, onto, old, lineage, action, standby, keys, ConfigChoice.NOT_WANTED);
    }

    public Destination(
            Path directory,
            Map<Path, Path> locations,
            Onto onto,
            OldCluster old,
            Lineage lineage,
            Action action,
            @Nullable Standby standby,
            KeyChoice keys,
            ConfigChoice config) {
        this(directory, locations, onto, old, lineage, action, standby, keys, config, null, null);
    }

    /** Returns the same copy in the place of another cluster, which is renamed. */
    public Destination becoming(OtherCluster other) {
        return new Destination(
                directory,
                locations,
                Onto.RENAMED_CLUSTER,
                old,
                Lineage.COPY,
                action,
                null,
                keys,
                config,
                other,
                instant);
    }

    /** Returns the defaults of the command line: a copy in an empty directory, which is promoted at the target. */
    public static Destination copy(Path directory) {
        return new Destination(
                directory,
                Map.of(),
                Onto.NOTHING,
                OldCluster.NOTHING_SAID,
                Lineage.COPY,
                Action.PROMOTE,
                null,
                KeyChoice.ORIGINS);
    }

    /** Returns a copy with the same keys, of which nothing lies outside of these two directories. */
    Destination within(Path data, Path tablespaces) {
        return new Destination(
                data,
                Map.of(ALL_OTHERS, tablespaces),
                Onto.NOTHING,
                OldCluster.NOTHING_SAID,
                Lineage.COPY,
                Action.PROMOTE,
                null,
                keys,
                new ConfigChoice(/* isWanted= */ true, null, config.debian()));
    }

    Destination asStandby(Standby following) {
        return new Destination(directory, locations, onto, old, Lineage.SAME_CLUSTER, action, following, keys, config);
    }

    Destination withAction(Action other) {
        return new Destination(
                directory, locations, onto, old, lineage, other, standby, keys, config, becomes, instant);
    }

    Destination keeping(List<String> excluded) {
        OldCluster other = new OldCluster(old.walFrom(), old.consents(), excluded);
        return new Destination(
                directory, locations, onto, other, lineage, action, standby, keys, config, becomes, instant);
    }

    public Destination with(InstantRecovery other) {
        return new Destination(directory, locations, onto, old, lineage, action, standby, keys, config, becomes, other);
    }

    /** Returns whether the server needs a port of its own when it starts, because its configuration has the origin's. */
    public boolean needsOtherPort() {
        return lineage == Lineage.COPY && (becomes == null || !becomes.hasPort());
    }

    /** Returns whether this is the copy of a scratch server. */
    public boolean isScratch() {
        return locations.containsKey(ALL_OTHERS);
    }

    public Destination withKeys(KeyChoice other) {
        return new Destination(
                directory, locations, onto, old, lineage, action, standby, other, config, becomes, instant);
    }

    /** Returns whether recovery may replay WAL that lies in the old cluster and not in the repository. */
    public boolean mayReplayOldClustersWal() {
        // A standby has the history of its primary, which may never have got these commits.
        return standby == null
                && becomes == null
                && !old.allows(OldCluster.Consent.WITHOUT_OLD_WAL)
                && (old.walFrom() != null
                        || switch (onto) {
                            case NOTHING -> false;
                            case STOPPED_CLUSTER -> lineage == Lineage.SAME_CLUSTER;
                            case RENAMED_CLUSTER -> true;
                        });
    }
}
