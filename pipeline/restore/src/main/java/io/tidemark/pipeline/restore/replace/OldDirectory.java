package io.tidemark.pipeline.restore.replace;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.MountedDirectories;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.restore.directory.KeptFiles;
import io.tidemark.pipeline.restore.directory.RenamedCluster;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.LinkedDirectory;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.files.Places;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.WalDirectoryNames;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.unarchived.KeptWal;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Surveys the data directory that a restore replaces, for {@code --delta} and {@code --in-place} alike: its links, its mount
 * points, its owner, and what is not PostgreSQL's. What the restore does not understand stays. {@link io.tidemark.pipeline.restore.history.WalSurvey} looks at the WAL,
 * and {@link ServerSigns} for a server. Looks and changes nothing. Blocks.
 */
public final class OldDirectory {
    /** The directories whose content is the data of the cluster. A backup replaces all of it. */
    private static final Pattern DATA = Pattern.compile(
            "(PG_VERSION|base|global|pg_(commit_ts|dynshmem|logical|multixact|notify"
                    + "|replslot|serial|snapshots|stat|subtrans|tblspc|twophase|wal|xact))(/.*)?",
            Pattern.DOTALL);
    /** The other names at the top that PostgreSQL or pg_tde uses. A copy such as {@code pg_hba.conf.bak} is the user's. */
    private static final Pattern OF_SERVER = Pattern.compile(
            "log|pg_(stat_tmp|tde|hba\\.conf|ident\\.conf)|postgresql\\.(conf|auto\\.conf(\\.tmp)?)|current_logfiles(\\.tmp)?"
                    + "|postmaster\\.external\\.pid|promote|backup_manifest|(backup_label|tablespace_map)\\.old");
    /** What PostgreSQL writes into {@code pg_wal} and needs only for a moment, or makes again. */
    private static final Pattern PASSING = Pattern.compile(
            "xlogtemp\\..*|RECOVERYXLOG|RECOVERYHISTORY|archive_status/.*|summaries/.*|tidemark\\.restore|tidemark-batch(/.*)?");

    private static final Pattern LOG = Pattern.compile("log|pg_log|logfile|.*\\.log");

    private final Path root;
    private final Path logDirectory;
    private final ManifestSurvey backup;
    private final ExcludedFiles excluded;
    private final Set<Path> mountPoints;
    private final int user;
    private final Set<FilePath> kept = new TreeSet<>();

    private OldDirectory(Path root, ManifestSurvey backup, OldCluster old) throws IOException {
        this.root = root;
        this.logDirectory = root.resolve(ServerConfiguration.ofLastStart(root).getOrDefault("log_directory", "log"))
                .normalize();
        this.backup = backup;
        this.excluded = new ExcludedFiles(old.excluded(), backup);
        this.mountPoints = mountPointsIn(root);
        this.user = TargetDirectory.ownUser();
    }

    /** Returns the clusters in the place of the restore, newest first. Recovery may replay their last WAL. */
    public static List<Path> clustersAt(Destination destination, Path root) throws IOException {
        return switch (destination.onto()) {
            case NOTHING -> List.of();
            case STOPPED_CLUSTER -> List.of(root);
            case RENAMED_CLUSTER -> RenamedCluster.clustersAt(root);
        };
    }

    /** Returns the directory that the old cluster's {@code pg_wal} links to; null if there is no such link. */
    public static @Nullable Path outsideWal(Destination destination, Path root) throws IOException {
        List<Path> clusters = clustersAt(destination, root);
        Path link = clusters.isEmpty() ? null : RestoredPaths.WAL.under(clusters.get(0));
        if (link == null || !Files.isSymbolicLink(link)) {
            return null;
        }
        if (!Files.isDirectory(link)) {
            if (destination.mayReplayOldClustersWal() && destination.old().walFrom() == null) {
                throw new RefusedForSafety(
                        "'" + link + "' links to '" + Files.readSymbolicLink(link)
                                + "', which is not there; the last commits may be only on that disk",
                        "mount the disk. If it is lost: " + OldCluster.Consent.WITHOUT_OLD_WAL);
            }
            return null;
        }
        Path outside = link.toRealPath();
        return RenamedCluster.isSetAside(outside) ? outside.getParent() : outside;
    }

    public static boolean hasKeysOfPgTde(Path cluster) {
        try (Stream<Path> files = Files.list(RestoredPaths.KEY_FILES.under(cluster))) {
            return files.anyMatch(file -> file.getFileName().toString().endsWith("_keys"));
        } catch (NoSuchFileException | NotDirectoryException none) {
            return false;
        } catch (IOException unreadable) {
            return true;
        }
    }

    /**
     * Returns what stays, or is made again, although the backup does not have it.
     *
     * @param rings the key rings of pg_tde that the restored server reads in its data directory
     * @throws RefusedForSafety if the restore would fail half way, or would separate the cluster from one of its disks
     */
    public static KeptFiles survey(
            Destination destination,
            DirectoryState start,
            Places places,
            ManifestSurvey backup,
            KeptWal wal,
            Set<FilePath> rings)
            throws IOException {
        Path root = places.root();
        Map<FilePath, Path> links = new TreeMap<>();
        Set<FilePath> kept = new TreeSet<>();
        if (destination.lineage() == Destination.Lineage.SAME_CLUSTER) {
            links.putAll(backup.configurationLinks());
        }
        if (start == DirectoryState.STOPPED_CLUSTER) {
            kept.addAll(new OldDirectory(root, backup, destination.old()).writtenOver(places, rings));
            links.keySet().removeAll(kept);
            // A file may have taken the place of the link since the backup, and the backup has nothing to replace it
            // with.
            kept.addAll(links.keySet().stream()
                    .filter(path -> Files.exists(path.under(root)))
                    .toList());
            links.keySet().removeAll(kept);
        } else if (destination.onto() == Destination.Onto.RENAMED_CLUSTER) {
            for (Path cluster :
                    RenamedCluster.clustersAt(root).stream().limit(1).toList()) {
                links.putAll(new OldDirectory(cluster, backup, destination.old()).renamed());
            }
        }
        return new KeptFiles(kept, links, wal.paths(backup));
    }

    private static Set<Path> mountPointsIn(Path root) throws IOException {
        return MountedDirectories.mountPoints().stream()
                .filter(point -> point.startsWith(root + "/"))
                .map(Path::of)
                // The restore ends the filling, which unmounts this one.
                .filter(point -> !point.equals(new FillingDirectory(root).mountPoint()))
                .collect(Collectors.toSet());
    }

    /** Returns the links that the new directory needs too, such as one to a {@code postgresql.conf} elsewhere. */
    private Map<FilePath, Path> renamed() throws IOException {
        if (!mountPoints.isEmpty()) {
            throw new RefusedForSafety(
                    "'" + Collections.min(mountPoints)
                            + "' is a mount point: it would move with the old directory, and be mounted over"
                            + " the restored files at the next boot",
                    "--delta --same-cluster restores into the directory without renaming it, and keeps its last WAL");
        }
        Map<FilePath, Path> links = new TreeMap<>();
        List<Path> directories = new ArrayList<>(List.of(root));
        backup.directories().keySet().stream()
                .filter(path -> !isData(path))
                .map(path -> path.under(root))
                .filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) && !hasLinkAbove(path))
                .forEach(directories::add);
        for (Path directory : directories) {
            for (Path entry : entries(directory)) {
                FilePath path = pathOf(entry);
                // The target of a link within the directory moves away with it, so the backup's own file is better.
                if (Files.isSymbolicLink(entry)
                        && !isData(path)
                        && !isWrittenByRestore(path)
                        && !(leadsInside(entry) && backup.isAtTop(path.toString()))) {
                    links.put(path, Files.readSymbolicLink(entry));
                }
            }
        }
        return links;
    }

    private boolean hasLinkAbove(Path path) {
        Path parent = requireNonNull(path.getParent());
        return !parent.equals(root) && (Files.isSymbolicLink(parent) || hasLinkAbove(parent));
    }

    private boolean leadsInside(Path link) throws IOException {
        return Files.exists(link) && link.toRealPath().startsWith(root);
    }

    /** Returns what a restore over the directory must neither remove nor write. */
    private Set<FilePath> writtenOver(Places places, Set<FilePath> rings) throws IOException {
        Path wal = RestoredPaths.WAL.under(root);
        if (places.at(RestoredPaths.WAL).isPresent() && mountPoints.contains(wal)) {
            throw new RefusedForSafety(
                    "'" + wal + "' is a mount point, and cannot become a link to another directory",
                    "leave pg_wal out of --tablespace-map, or unmount it and name its disk with --wal-from");
        }
        for (Path entry : entries(root)) {
            look(entry, FilePath.nameOf(entry), places);
        }
        for (LinkedDirectory place : places.outside()) {
            if (Files.isDirectory(place.directory())) {
                requireOwn(place.directory());
                for (Path entry : entries(place.directory())) {
                    look(entry, place.link().child(FilePath.nameOf(entry)), places);
                }
            }
        }
        for (Path file : filesOfKeyProviders(rings)) {
            keep(file, pathOf(file), places);
        }
        return kept;
    }

    /** Returns the key rings, certificates and tokens of pg_tde within the directory. Those in the backup may be older. */
    private List<Path> filesOfKeyProviders(Set<FilePath> rings) {
        TdeFiles files = hasKeysOfPgTde(root) ? TdeDirectory.read(root, TdeFiles.Scope.WAL) : TdeFiles.none();
        return Stream.concat(
                        rings.stream().map(ring -> ring.under(root)),
                        files.filesOfProviders().keySet().stream()
                                .map(path -> root.resolve(path).normalize()))
                .filter(file -> file.startsWith(root) && Files.isRegularFile(file) && !hasLinkAbove(file))
                .toList();
    }

    private void look(Path entry, FilePath path, Places places) throws IOException {
        boolean inBackup = backup.directories().containsKey(path);
        if (RenamedCluster.isIgnored(entry)) {
            if (!path.isAtTop()
                    && (movesAway(entry, path, places) || !isRestored(RestoredPaths.directoryOf(path), places))) {
                keep(entry, path, places);
            }
            return;
        }
        if (Files.isSymbolicLink(entry)) {
            link(entry, path, places);
        } else if (isStranger(path)
                || (!isData(path) && !isWrittenByRestore(path) && (excluded.has(entry, path) || isLog(entry, path)))
                || (mountPoints.contains(entry) && !(inBackup && isData(path)))) {
            keep(entry, path, places);
        } else {
            requireOwn(entry);
            if (Files.isDirectory(entry)) {
                try (DirectoryStream<Path> inside = Files.newDirectoryStream(entry)) {
                    for (Path child : inside) {
                        look(child, path.child(FilePath.nameOf(child)), places);
                    }
                }
            }
        }
    }

    /** No backup has the last lines of a server's log, which may say why a restore is needed. */
    private boolean isLog(Path entry, FilePath path) {
        return (entry.equals(logDirectory)
                        || path.isAtTop() && LOG.matcher(path.name()).matches())
                && (!Files.isDirectory(entry)
                        || RenamedCluster.firstEntry(entry).isPresent());
    }

    private void link(Path entry, FilePath path, Places places) throws IOException {
        boolean isOfPostgres = path.equals(RestoredPaths.WAL)
                || path.isDirectlyBelow(RestoredPaths.TABLESPACES)
                || (path.isBelow(RestoredPaths.WAL) && !isStranger(path))
                || isWrittenByRestore(path);
        if (isOfPostgres) {
            return;
        }
        keep(entry, path, places);
        if (leadsInside(entry) && !entry.toRealPath().equals(root) && !isData(pathOf(entry.toRealPath()))) {
            keep(entry.toRealPath(), pathOf(entry.toRealPath()), places);
        }
    }

    /** Returns whether neither PostgreSQL nor the backup knows this name, at the top or in {@code pg_wal}. */
    private boolean isStranger(FilePath path) {
        if (path.isBelow(RestoredPaths.WAL)) {
            String name = RestoredPaths.below(RestoredPaths.WAL, path).toString();
            return !WalDirectoryNames.isOwn(name)
                    && !PASSING.matcher(name).matches()
                    && !backup.directories().containsKey(path);
        }
        return path.isAtTop()
                && !isData(path)
                && !isWrittenByRestore(path)
                && !OF_SERVER.matcher(path.name()).matches()
                && !backup.isAtTop(path.name());
    }

    /** Keeps an entry. If the backup does not have the directory that it is in, this directory stays as a whole. */
    private void keep(Path entry, FilePath path, Places places) {
        if (movesAway(entry, path, places)
                || (isData(path)
                        && !path.isBelow(RestoredPaths.WAL)
                        && !path.name().equals("pgsql_tmp"))) {
            throw new RefusedForSafety(
                    "'" + entry
                            + "' is not what PostgreSQL keeps there, and the restore can neither keep nor replace it",
                    "move it away or unmount it, or restore with --in-place or into a new directory");
        }
        FilePath top = path;
        while (!top.isAtTop() && !isRestored(RestoredPaths.directoryOf(top), places)) {
            top = RestoredPaths.directoryOf(top);
        }
        kept.add(top);
    }

    /** Returns whether an entry is in a {@code pg_wal} that becomes a link to another directory. */
    private boolean movesAway(Path entry, FilePath path, Places places) {
        return path.isBelow(RestoredPaths.WAL) && places.at(RestoredPaths.WAL).isPresent() && entry.startsWith(root);
    }

    private boolean isRestored(FilePath directory, Places places) {
        return backup.directories().containsKey(directory)
                || places.at(directory).isPresent();
    }

    /** The restore sets the mode and the time of each file, which only the owner may do. */
    private void requireOwn(Path entry) throws IOException {
        if (user != 0 && (Integer) Files.getAttribute(entry, "unix:uid") != user) {
            throw new RefusedForSafety(
                    "'" + entry + "' belongs to " + Files.getOwner(entry).getName()
                            + ", so the restore could not change it",
                    "change its owner to that of the data directory, or move it away");
        }
        if (Files.isDirectory(entry) && !Files.isWritable(entry)) {
            throw new RefusedForSafety(
                    "the restore may not write to '" + entry + "'",
                    "is its file system mounted read-only? If not: chmod u+w");
        }
    }

    private static boolean isData(FilePath path) {
        return DATA.matcher(path.toString()).matches();
    }

    private static boolean isWrittenByRestore(FilePath path) {
        return path.equals(RestoredPaths.AUTO_CONF) || !RestoredPaths.isFromBackup(path);
    }

    private FilePath pathOf(Path entry) {
        Path parent = requireNonNull(entry.getParent());
        return parent.equals(root) ? FilePath.nameOf(entry) : pathOf(parent).child(FilePath.nameOf(entry));
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
