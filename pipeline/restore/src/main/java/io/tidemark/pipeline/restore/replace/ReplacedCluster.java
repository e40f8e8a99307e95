package io.tidemark.pipeline.restore.replace;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.restore.directory.EarlierCopies;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.directory.Moves;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.settings.RestoreCommandLine;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import io.tidemark.pipeline.restore.unarchived.UnarchivedWal;
import io.tidemark.pipeline.restore.unarchived.WalSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a plan has decided about the cluster that the restore replaces. For a restore into an empty directory all parts are empty.
 * Blocks.
 *
 * @param wal its WAL that the repository does not have
 * @param files its files and links that the restored directory has too
 * @param survivors the disks with {@code pg_wal} and tablespaces that have outlived a lost data directory. Their files are set
 *     aside first
 * @param later the tablespaces that are newer than the backup
 */
public record ReplacedCluster(KeptWal wal, KeptFiles files, List<Path> survivors, LaterTablespaces later) {
    /**
     * @param rings the key rings of pg_tde that the restored server reads in its data directory
     * @param created the locations of the tablespaces that the replayed WAL of the repository creates, by OID
     * @throws RefusedForSafety if the restore would harm the old cluster, or another one
     */
    public static ReplacedCluster of(
            DirectoryCheck check,
            DirectoryState start,
            Places places,
            ManifestSurvey backup,
            KeptWal wal,
            Set<FilePath> rings,
            Map<Long, String> created)
            throws IOException {
        Destination destination = check.destination();
        Map<Long, String> all = new TreeMap<>(created);
        all.putAll(wal.tablespaces());
        ReplacedCluster replaced = new ReplacedCluster(
                wal,
                OldDirectory.survey(destination, start, places, backup, wal, rings),
                places.outside().stream()
                        .filter(place -> check.hasSurvived(places.root(), place))
                        .map(LinkedDirectory::directory)
                        .toList(),
                LaterTablespaces.of(destination, start, places, backup, all));
        replaced.requireNoOtherServer(destination, places);
        return replaced;
    }

    /** Returns the same with further entries that are not taken from the backup. */
    public ReplacedCluster keeping(Set<FilePath> names) {
        Set<FilePath> staying = new TreeSet<>(files.staying());
        staying.addAll(names);
        Map<FilePath, Path> links = new TreeMap<>(files.links());
        links.keySet().removeIf(link -> names.stream().anyMatch(name -> link.equals(name) || link.isBelow(name)));
        return new ReplacedCluster(wal, new KeptFiles(staying, links, files.wal()), survivors, later);
    }

    /** The links of a copied data directory lead to the disks of the original, whose server may run. */
    private void requireNoOtherServer(Destination destination, Places places) throws IOException {
        List<Path> changed = new ArrayList<>(later.old());
        places.outside().forEach(place -> changed.add(place.directory()));
        if (destination.onto() == Destination.Onto.RENAMED_CLUSTER) {
            changed.addAll(RenamedCluster.linkedFrom(places.root()).values());
        }
        for (Path directory : changed) {
            Path server = ServerSigns.serverUsing(directory).orElse(places.root());
            if (!server.equals(places.root())) {
                throw new RefusedForSafety(
                        "the PostgreSQL server in '" + server + "' uses '" + directory
                                + "', which the restore would change",
                        "stop that server, or restore into a new directory with --tablespace-map " + directory
                                + "=DIR");
            }
        }
    }

    /**
     * Checks once more that nothing has happened since the plan was made, and makes room for the restored cluster.
     *
     * @param remarks gets what the user should know
     * @return where the old files are now
     */
    public Moves makeRoom(Destination destination, Places places, Instant now, List<String> remarks)
            throws IOException {
        if (destination.onto() != Destination.Onto.NOTHING) {
            TargetDirectory.requireNoServer(places.root(), destination.old());
        }
        requireNoOtherServer(destination, places);
        wal.requireUnchanged();
        Moves moves = new Moves();
        if (destination.becomes() != null) {
            remarks.addAll(EarlierCopies.setAside(places.root(), now, moves));
        } else if (destination.onto() == Destination.Onto.RENAMED_CLUSTER) {
            remarks.addAll(RenamedCluster.renameOld(places.root(), now, moves));
        }
        remarks.addAll(RenamedCluster.setAside(survivors, now, moves));
        later.makeMissing();
        return moves;
    }

    /**
     * Returns what the plan says about the old cluster.
     *
     * @param configuration the kept files that have a note of their own
     */
    public List<String> notes(
            Destination destination,
            DirectoryState start,
            Path root,
            RestoreCommandLine command,
            Set<FilePath> configuration)
            throws IOException {
        List<String> notes = new ArrayList<>();
        boolean overCluster = start == DirectoryState.STOPPED_CLUSTER;
        if (overCluster) {
            notes.add(
                    "the directory holds a cluster: files that the backup does not have are removed, and only pages that differ are"
                            + " written");
        } else if (destination.onto() == Destination.Onto.RENAMED_CLUSTER && RenamedCluster.isClusterIn(root)) {
            notes.add("the existing cluster is renamed to '" + root + ".old-TIME' and "
                    + (destination.becomes() == null
                            ? "otherwise left as it is"
                            : "removed by the next restore with --become"));
            if (new FillingDirectory(root).isUnfinished()) {
                notes.add(
                        "the filling of its instant recovery is ended, so the renamed directory lacks pages. Its WAL is complete");
            }
            ServerSigns signs = ServerSigns.in(root);
            if (signs.verdict() != ServerSigns.Verdict.STOPPED) {
                notes.add(signs.why() + ": it must be stopped before the restore, not before --dry-run");
            }
        } else if (destination.onto() != Destination.Onto.NOTHING
                && destination.standby() == null
                && destination.becomes() == null
                && wal.all().seen().isEmpty()
                && wal.files().isEmpty()) {
            notes.add(
                    "the directory holds no cluster: if its pg_wal has survived on another disk, it has the last commits;"
                            + " name it with --wal-from DIR");
        }
        if (!wal.files().isEmpty()) {
            notes.add("the repository does not have the last WAL of the old cluster (" + wal
                    + "): recovery replays it if the target is after it"
                    + (command.readsEarlierState() ? "" : ", and the server archives it"));
        }
        List<Path> leftOut = wal.leftOut();
        if (!leftOut.isEmpty()) {
            notes.add("the old cluster has WAL that the repository does not have and that is not replayed ("
                    + UnarchivedWal.describe(
                            leftOut.stream().map(Path::getFileName).toList()) + "): it is kept"
                    + (overCluster
                            ? " in '"
                                    + WalSource.keptIn(
                                            root,
                                            destination
                                                    .locations()
                                                    .getOrDefault(Destination.WAL, RestoredPaths.WAL.under(root)))
                                    + "'"
                            : "")
                    + (destination.lineage() == Destination.Lineage.COPY
                            ? "; with --same-cluster it would be replayed"
                            : ""));
        }
        Stream.concat(survivors.stream(), later.old().stream())
                .forEach(directory ->
                        notes.add("the old files in '" + directory + "' are moved into a directory old-TIME there"));
        later.missing()
                .forEach(directory -> notes.add("the restore makes the directory '" + directory
                        + "' for a tablespace that is newer than the backup"));
        Set<FilePath> staying = new TreeSet<>(files.staying());
        staying.removeAll(configuration);
        if (!staying.isEmpty()) {
            notes.add("these are not from the backup, and stay as they are: " + names(staying));
        }
        if (!files.links().isEmpty()) {
            notes.add("these links are made again: " + names(files.links().keySet()));
        }
        return notes;
    }

    private static String names(Set<FilePath> paths) {
        return paths.stream().map(FilePath::toString).limit(20).collect(Collectors.joining(", "));
    }
}
