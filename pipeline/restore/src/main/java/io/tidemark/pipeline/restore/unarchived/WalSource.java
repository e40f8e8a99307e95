package io.tidemark.pipeline.restore.unarchived;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.settings.RecoverySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory on this host that may have WAL which no repository has. Blocks.
 *
 * @param directory with all links resolved
 * @param cluster the data directory that it belongs to; null if that is lost, or if the WAL was kept apart from it
 */
public record WalSource(Path directory, @Nullable Path cluster, Age age) {
    public enum Age {
        /** The WAL of the cluster that the restore replaces, or WAL that the user has named. */
        PRESENT,
        /** The WAL of the cluster that an earlier run has renamed, if no other one has taken its place. */
        RENAMED,
        /** WAL that earlier restores have kept. It helps if one of them had a target that was too early. */
        EARLIER
    }

    /** Returns the directories to look into, the newest WAL first. */
    public static List<WalSource> of(Destination destination, Path root) throws IOException {
        Map<Path, WalSource> all = new LinkedHashMap<>();
        Path named = destination.old().walFrom();
        if (named != null) {
            add(all, named(named));
        }
        if (destination.onto() == Destination.Onto.NOTHING) {
            return List.copyOf(all.values());
        }
        boolean present = RenamedCluster.isClusterIn(root) || isUnfinishedDelta(root);
        if (present) {
            add(all, new WalSource(RestoredPaths.WAL.under(root), root, Age.PRESENT));
        }
        Path mapped = destination.locations().get(Destination.WAL);
        if (!present && mapped != null && RestoreMarker.in(mapped).isEmpty()) {
            add(all, new WalSource(mapped, null, Age.PRESENT));
        }
        List<Path> renamed = RenamedCluster.renamedFrom(root);
        for (Path cluster : renamed) {
            boolean last = !present && cluster.equals(renamed.get(0));
            add(all, new WalSource(RestoredPaths.WAL.under(cluster), cluster, last ? Age.RENAMED : Age.EARLIER));
        }
        List<Path> around = new ArrayList<>(all.keySet());
        if (mapped != null) {
            around.add(mapped);
        }
        for (Path directory : around) {
            addSetAside(all, directory, present ? Age.EARLIER : Age.RENAMED);
        }
        for (Path kept : newestFirst(keptBeside(root))) {
            add(all, new WalSource(kept, null, Age.EARLIER));
        }
        return List.copyOf(all.values());
    }

    /** The user may name {@code pg_wal} itself, or the data directory that has it. */
    private static WalSource named(Path named) throws IOException {
        Path wal = Files.isDirectory(RestoredPaths.WAL.under(named)) ? RestoredPaths.WAL.under(named) : named;
        if (!Files.isDirectory(wal) || !Files.isReadable(wal)) {
            throw new UsageError(
                    "--wal-from '" + named + "' is not a directory that this user can read",
                    "name the old cluster's pg_wal; is its disk mounted?");
        }
        Path parent = wal.getParent();
        boolean inCluster = parent != null && wal.endsWith("pg_wal") && Files.exists(parent.resolve(PgControl.PATH));
        return new WalSource(wal, inCluster ? parent : null, Age.PRESENT);
    }

    /**
     * Adds the WAL on a disk of its own that restores have set aside there. If the old cluster's link leads into such a directory,
     * the disk itself may have newer WAL: that of a later cluster whose data directory is lost.
     */
    private static void addSetAside(Map<Path, WalSource> all, Path directory, Age newest) throws IOException {
        Path parent = directory.getParent();
        Path disk = parent != null && RenamedCluster.isIgnored(directory) ? parent : directory;
        if (newest == Age.RENAMED && RestoreMarker.in(disk).isEmpty()) {
            add(all, new WalSource(disk, null, Age.PRESENT));
        }
        Age age = newest;
        for (Path inside : newestFirst(disk)) {
            if (RenamedCluster.isSetAside(inside)) {
                add(all, new WalSource(inside, null, age));
                age = Age.EARLIER;
            }
        }
    }

    private static void add(Map<Path, WalSource> all, WalSource source) throws IOException {
        if (Files.isDirectory(source.directory)) {
            Path real = source.directory.toRealPath();
            all.putIfAbsent(real, new WalSource(real, source.cluster, source.age));
        }
    }

    private static List<Path> newestFirst(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted(Comparator.reverseOrder()).toList();
        }
    }

    /**
     * Returns the directory in which {@code --delta} keeps the WAL of the clusters that it has written over. In a pod, only root may write beside the data
     * directory. Then that is {@code pg_wal}, whose subdirectories no backup takes.
     */
    public static Path keptIn(Path root, Path restoredWal) {
        Path beside = keptBeside(root);
        return Files.isWritable(Files.exists(beside) ? beside : root.resolveSibling(".")) ? beside : restoredWal;
    }

    private static Path keptBeside(Path root) {
        return root.resolveSibling(root.getFileName() + ".wal");
    }

    public static boolean isUnfinishedDelta(Path root) {
        return RestoreMarker.in(root)
                .filter(marker -> marker.onto() == Destination.Onto.STOPPED_CLUSTER)
                .isPresent();
    }

    /** Returns whether a restore was interrupted here, so that files may be half written. */
    public boolean isUnfinished() {
        return cluster != null && RestoreMarker.in(cluster).isPresent();
    }

    /** Returns the directory that has the {@code pg_tde/} for this WAL, if there is one. {@code --delta} saves it among the WAL. */
    Path keyHome() {
        return cluster == null ? directory : cluster;
    }

    /** Returns whether a restore has made the cluster as a copy, and it still does not archive. Its own timelines are trials. */
    public boolean isOfCopy() throws IOException {
        return cluster != null && isCopy(cluster);
    }

    public static boolean isCopy(Path cluster) throws IOException {
        if (!Files.isRegularFile(RestoredPaths.AUTO_CONF.under(cluster))) {
            return false;
        }
        String settings = WholeFile.SETTINGS.text(RestoredPaths.AUTO_CONF.under(cluster));
        try {
            return RecoverySettings.keepsFromArchiving(settings)
                    && RestoredTablespaces.read(cluster)
                            .filter(marker -> marker.location() == RestoredTablespaces.Location.INSIDE)
                            .isPresent();
        } catch (TidemarkException damaged) {
            return false;
        }
    }

    /**
     * Returns where the last record begins, if the server was a primary and was shut down properly. Null otherwise. The control
     * file of a restored directory says nothing about its WAL until recovery has ended.
     */
    @Nullable
    WalLocation shutdownCheckpoint() {
        if (cluster == null
                || Files.exists(RestoredPaths.RECOVERY_SIGNAL.under(cluster))
                || Files.exists(cluster.resolve("standby.signal"))) {
            return null;
        }
        try {
            PgControl control = PgControl.read(cluster);
            return control.state() == DatabaseState.SHUT_DOWN
                    ? new WalLocation(control.timeline(), control.checkpoint())
                    : null;
        } catch (IOException | TidemarkException missingOrDamaged) {
            return null;
        }
    }
}
