package io.tidemark.pipeline.maintenance.init;

import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.host.MountedDirectories;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds directories that are empty only because their file system is not mounted. A repository that is created there would fill
 * the system's own disk, and become invisible at the next mount. The host's {@code fstab} and systemd's mount units say where
 * something should be mounted.
 */
public final class MountPoints {
    private static final Pattern WHERE = Pattern.compile("^\\s*Where\\s*=\\s*(/\\S*)\\s*$");

    private final Path table;
    private final List<Path> units;
    private final Path mounted;

    /**
     * @param table such as {@code /etc/fstab}
     * @param units directories with systemd's mount units
     * @param mounted such as {@code /proc/self/mountinfo}
     */
    MountPoints(Path table, List<Path> units, Path mounted) {
        this.table = table;
        this.units = List.copyOf(units);
        this.mounted = mounted;
    }

    public static MountPoints ofThisHost() {
        return new MountPoints(
                HostFiles.at("/etc/fstab"), List.of(HostFiles.at("/etc/systemd/system")), MountedDirectories.MOUNTED);
    }

    /**
     * Checks one directory. Blocks. Files that cannot be read are ignored.
     *
     * @throws RefusedForSafety if the directory belongs to a file system that is configured but not mounted
     */
    public void requireMounted(String repository, Path directory) {
        Path real = real(directory.toAbsolutePath().normalize());
        Set<String> there = new HashSet<>(words(mounted, MountedDirectories.MOUNTED_POINT));
        if (there.isEmpty()) {
            return;
        }
        configured().forEach((point, source) -> {
            if (real.startsWith(point) && !there.contains(point)) {
                throw new RefusedForSafety(
                        "repository \"" + repository + "\" (" + directory + ") belongs on the file system that "
                                + source + " mounts on " + point + ", and nothing is mounted there",
                        "mount it (mount " + point
                                + ") and run init again; --new-root makes the repository in the bare directory");
            }
        });
    }

    /** Returns each configured mount point except for the root, with the file that names it. */
    private Map<String, Path> configured() {
        Map<String, Path> all = new TreeMap<>();
        for (String point : words(table, 1)) {
            if (point.startsWith("/")) {
                all.put(plain(point), table);
            }
        }
        for (Path directory : units) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.mount")) {
                for (Path unit : files) {
                    for (String line : lines(unit)) {
                        Matcher where = WHERE.matcher(line);
                        if (where.matches()) {
                            all.put(plain(where.group(1)), unit);
                        }
                    }
                }
            } catch (IOException noUnits) {
                continue;
            }
        }
        all.remove("/");
        return all;
    }

    /** Returns the path without a slash at its end, as the kernel writes it. */
    private static String plain(String point) {
        return Path.of(point).normalize().toString();
    }

    /** Resolves the links in the part of the path that exists. */
    public static Path real(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException notThere) {
            Path parent = directory.getParent();
            return parent == null ? directory : real(parent).resolve(directory.getFileName());
        }
    }

    private static List<String> lines(Path file) {
        try {
            // Decode without errors: comments may have any character set.
            return WholeFile.SETTINGS.utf8(file).lines().toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    private static List<String> words(Path file, int number) {
        try {
            return MountedDirectories.words(file, number);
        } catch (IOException unreadable) {
            return List.of();
        }
    }
}
