package io.tidemark.pipeline.restore.replace;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The directories of tablespaces that are newer than the backup. With {@code --same-cluster}, recovery creates these tablespaces
 * where the origin had them. It stops if a directory is missing or has files of another cluster, so the plan looks first. Blocks.
 *
 * @param old those of the cluster that the restore writes over. Their files are set aside
 * @param missing those that the restore makes
 */
public record LaterTablespaces(List<Path> old, List<Path> missing) {
    private static final char NOT_UTF8 = '\uFFFD';

    /**
     * @param created the locations that the replayed WAL names, by the OID of the tablespace
     * @throws RefusedForSafety if recovery could not use one of them
     */
    static LaterTablespaces of(
            Destination destination,
            DirectoryState start,
            Places places,
            ManifestSurvey backup,
            Map<Long, String> created)
            throws IOException {
        LaterTablespaces later = new LaterTablespaces(new ArrayList<>(), new ArrayList<>());
        if (destination.lineage() != Destination.Lineage.SAME_CLUSTER) {
            return later;
        }
        Set<Path> cleared = new HashSet<>();
        places.outside().forEach(place -> cleared.add(place.directory()));
        if (start == DirectoryState.STOPPED_CLUSTER) {
            RenamedCluster.linkedFrom(places.root()).forEach((link, directory) -> {
                if (!link.equals(RestoredPaths.WAL) && !backup.links().containsKey(link) && cleared.add(directory)) {
                    later.old.add(directory);
                }
            });
        }
        for (Path cluster : OldDirectory.clustersAt(destination, places.root())) {
            cleared.addAll(RenamedCluster.linkedFrom(cluster).values());
        }
        for (Map.Entry<Long, String> one : created.entrySet()) {
            // A location that is not UTF-8 has lost bytes here. archive-get looks at it during recovery.
            if (one.getValue().startsWith("/")
                    && one.getValue().indexOf(NOT_UTF8) < 0
                    && !backup.links()
                            .containsKey(
                                    RestoredPaths.TABLESPACES.child(one.getKey().toString()))) {
                later.look(Path.of(one.getValue()), backup.header().cluster().tablespaceDirectory(), places, cleared);
            }
        }
        return later;
    }

    /** @param cleared the directories that hold no files of another cluster when recovery begins */
    private void look(Path location, String version, Places places, Set<Path> cleared) throws IOException {
        String what = "recovery creates a tablespace in '" + location + "', ";
        String instead =
                "Without --same-cluster, the restore makes a copy that has the tablespace in its data directory";
        Path parent = location.getParent();
        if (location.startsWith(places.root())) {
            // The backup has this directory, or recovery stops there with PostgreSQL's own hint.
            return;
        }
        if (Files.isDirectory(location)) {
            Path files = location.resolve(version);
            if (!cleared.contains(location.toRealPath())
                    && Files.isDirectory(files)
                    && RenamedCluster.firstEntry(files).isPresent()) {
                throw new RefusedForSafety(
                        what + "where files of another cluster are",
                        "if no server needs them, move '" + files + "' away. " + instead);
            }
        } else if (Files.exists(location, LinkOption.NOFOLLOW_LINKS)
                || parent == null
                || !Files.isDirectory(parent)
                || !Files.isWritable(parent)) {
            throw new RefusedForSafety(
                    what + "which is not a directory, and the restore cannot make it",
                    "make it, with the server's user as its owner; is its file system mounted? " + instead);
        } else if (!cleared.contains(parent.toRealPath().resolve(location.getFileName()))
                && !missing.contains(location)) {
            missing.add(location);
        }
    }

    void makeMissing() throws IOException {
        for (Path directory : missing) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            SafeDirectory.sync(directory.resolve(".."));
        }
    }
}
