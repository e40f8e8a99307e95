package io.tidemark.pipeline.restore.directory;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.MountedDirectories;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.restore.files.RestoreMarker;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The old cluster, if a restore goes in its place ({@code restore --in-place}). The old cluster stays complete.
 *
 * <p>Its directory {@code DIR} is renamed to {@code DIR.old-TIME}. A tablespace or a {@code pg_wal} outside of it may be a
 * mount point, which cannot be renamed. There the old files are moved into a subdirectory {@code old-TIME}, and the old
 * cluster's links are changed to lead to it. If this is interrupted at any moment, the next run continues it. Blocks.
 */
public final class RenamedCluster {
    public static final String OLD = "old-";
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern MOVED = Pattern.compile(OLD + "[0-9]{8}T[0-9]{6}Z");
    private static final Set<String> OF_POSTGRES = Set.of("PG_VERSION", "global", "base", "pg_wal");

    private RenamedCluster() {}

    /**
     * Returns whether a restore ignores this entry of a directory: it holds the files of an older cluster, or mkfs has made it.
     */
    public static boolean isIgnored(Path entry) {
        return isSetAside(entry) || entry.endsWith("lost+found");
    }

    /** Returns whether this is a directory {@code old-TIME}. */
    public static boolean isSetAside(Path entry) {
        return MOVED.matcher(String.valueOf(entry.getFileName())).matches();
    }

    public static Optional<String> firstEntry(Path directory) {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, entry -> !isIgnored(entry))) {
            Iterator<Path> entry = entries.iterator();
            return entry.hasNext() ? Optional.of(String.valueOf(entry.next().getFileName())) : Optional.empty();
        } catch (IOException e) {
            throw new RefusedForSafety("cannot look into '" + directory + "': " + e.getMessage(), e);
        }
    }

    public static String stamp(Instant time) {
        return STAMP.format(time);
    }

    /** Returns whether a cluster lies in the directory, complete or damaged. An unfinished restore does not count. */
    public static boolean isClusterIn(Path root) {
        boolean whole = Files.exists(root.resolve(PgControl.PATH), LinkOption.NOFOLLOW_LINKS);
        return whole
                || RestoreMarker.in(root).isEmpty()
                        && OF_POSTGRES.stream().anyMatch(name -> Files.exists(root.resolve(name)));
    }

    /**
     * Returns the directory if a cluster lies there, and then the clusters that earlier restores have renamed, newest first.
     */
    public static List<Path> clustersAt(Path root) throws IOException {
        List<Path> all = new ArrayList<>(renamedFrom(root));
        if (isClusterIn(root)) {
            all.add(0, root);
        }
        return all;
    }

    /** Returns the clusters that earlier restores have renamed, newest first. */
    public static List<Path> renamedFrom(Path root) throws IOException {
        Path parent = root.toAbsolutePath().getParent();
        if (parent == null || !Files.isReadable(parent)) {
            return List.of();
        }
        List<Path> all = new ArrayList<>();
        String prefix = root.getFileName() + ".";
        try (DirectoryStream<Path> siblings = Files.newDirectoryStream(parent)) {
            for (Path sibling : siblings) {
                String name = sibling.getFileName().toString();
                if (name.startsWith(prefix)
                        && MOVED.matcher(name.substring(prefix.length())).matches()) {
                    all.add(sibling);
                }
            }
        }
        all.sort(Comparator.comparing(Path::toString).reversed());
        return all;
    }

    /** Returns the cluster that a restore has renamed last, unless that was before a time. */
    public static Optional<Path> renamedSince(Path root, Instant time) throws IOException {
        String since = root.getFileName() + "." + OLD + stamp(time);
        return renamedFrom(root).stream()
                .findFirst()
                .filter(old -> String.valueOf(old.getFileName()).compareTo(since) >= 0);
    }

    /** @throws RefusedForSafety if the directory cannot be renamed; the hint says what can be done instead */
    public static void requireRenamable(Path root) {
        Path parent = root.getParent();
        String instead = "--delta --same-cluster restores into it without renaming it, and keeps its last WAL";
        if (parent == null || isMountPoint(root)) {
            throw new RefusedForSafety("'" + root + "' is a mount point, which cannot be renamed", instead);
        }
        if (!Files.isWritable(parent)) {
            throw new RefusedForSafety(
                    "'" + root + "' cannot be renamed: you may not write to '" + parent + "'", instead);
        }
    }

    private static boolean isMountPoint(Path directory) {
        try {
            return MountedDirectories.mountPoints().contains(directory.toString());
        } catch (IOException e) {
            // if this is a mount point, renaming fails later, before anything is changed
            return false;
        }
    }

    /** Returns the directories that the {@code pg_wal} and the tablespaces of a cluster link to, by their links. */
    public static Map<FilePath, Path> linkedFrom(Path cluster) throws IOException {
        List<FilePath> links = new ArrayList<>(List.of(RestoredPaths.WAL));
        if (Files.isDirectory(RestoredPaths.TABLESPACES.under(cluster))) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(RestoredPaths.TABLESPACES.under(cluster))) {
                entries.forEach(entry -> links.add(RestoredPaths.TABLESPACES.child(FilePath.nameOf(entry))));
            }
        }
        Map<FilePath, Path> linked = new TreeMap<>();
        for (FilePath link : links) {
            Path path = link.under(cluster);
            if (Files.isSymbolicLink(path) && Files.isDirectory(path)) {
                linked.put(link, path.toRealPath());
            }
        }
        return linked;
    }

    /**
     * Renames the old cluster, or continues if an interrupted run has begun this.
     *
     * @return what the user should know
     */
    public static List<String> renameOld(Path root, Instant now, Moves moves) throws IOException {
        if (isClusterIn(root)) {
            Path renamed = root.resolveSibling(root.getFileName() + "." + OLD + STAMP.format(now));
            if (Files.exists(renamed, LinkOption.NOFOLLOW_LINKS)) {
                throw new RefusedForSafety("'" + renamed + "' already exists", "run the restore again");
            }
            try {
                Files.move(root, renamed, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                throw new RefusedForSafety(
                        "'" + root + "' cannot be renamed to '" + renamed + "': " + e.getMessage()
                                + "; nothing was changed",
                        "--delta --same-cluster restores into it without renaming it, and keeps its last WAL",
                        e);
            }
            syncName(root);
            moves.add(root, renamed);
        }
        List<Path> all = clustersAt(root);
        if (all.isEmpty()) {
            return List.of();
        }
        Path old = all.get(0);
        String name = old.getFileName().toString();
        for (Map.Entry<FilePath, Path> link : linkedFrom(old).entrySet()) {
            Path place = link.getValue();
            if (!isIgnored(place) && !place.startsWith(old)) {
                Path moved = place.resolve(name.substring(name.lastIndexOf(OLD)));
                moveInto(place, moved, moves);
                relink(link.getKey().under(old), moved);
            }
        }
        return List.of("the cluster that was there is in '" + old
                + "', intact, and no server needs it any more: remove it when you are sure that no data is missing");
    }

    private static void syncName(Path entry) throws IOException {
        Path parent = entry.getParent();
        if (parent != null) {
            SafeDirectory.sync(parent);
        }
    }

    /**
     * Moves the files in each directory into a subdirectory {@code old-TIME}.
     *
     * @return what the user should know
     */
    public static List<String> setAside(List<Path> directories, Instant now, Moves moves) throws IOException {
        List<String> remarks = new ArrayList<>();
        for (Path directory : directories) {
            if (firstEntry(directory).isPresent()) {
                Path moved = directory.resolve(OLD + stamp(now));
                moveInto(directory, moved, moves);
                remarks.add("files of the old cluster are in '" + moved
                        + "': remove them when you are sure that no data is missing");
            }
        }
        return remarks;
    }

    private static void moveInto(Path place, Path moved, Moves moves) throws IOException {
        if (!Files.isDirectory(moved)) {
            Files.createDirectory(moved);
            Files.setPosixFilePermissions(moved, Files.getPosixFilePermissions(place));
        }
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> inside = Files.newDirectoryStream(place)) {
            inside.forEach(entries::add);
        }
        for (Path entry : entries) {
            if (!isIgnored(entry)) {
                Files.move(entry, moved.resolve(entry.getFileName()), StandardCopyOption.ATOMIC_MOVE);
                moves.add(entry, moved.resolve(entry.getFileName()));
            }
        }
        SafeDirectory.sync(moved);
        SafeDirectory.sync(place);
    }

    private static void relink(Path link, Path moved) throws IOException {
        Path other = link.resolveSibling(link.getFileName() + ".moved");
        Files.deleteIfExists(other);
        Files.createSymbolicLink(other, moved);
        Files.move(other, link, StandardCopyOption.ATOMIC_MOVE);
        syncName(link);
    }
}
