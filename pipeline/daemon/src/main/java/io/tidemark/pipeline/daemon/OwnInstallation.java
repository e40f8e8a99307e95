package io.tidemark.pipeline.daemon;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The jars with which this process was started. After an upgrade the files are different, or another version is installed
 * beside this one. The daemon must then end, because it would answer calls of a newer version.
 *
 * <p>If versions are installed beside each other, a link named {@code current} leads to the one that commands use, for example
 * {@code /opt/tidemark/current}.
 *
 * @param directory its real path
 * @param jars the state of each file, by name
 * @param current the real path to which the link led when this process started; null if there is no link
 */
record OwnInstallation(
        Path directory, Map<String, String> jars, @Nullable Path current) {
    private static final String LINK = "current";

    /** Blocks. */
    static OwnInstallation in(Path libraries) throws IOException {
        Path directory = libraries.toRealPath();
        return new OwnInstallation(directory, jars(directory), current(directory));
    }

    private static Map<String, String> jars(Path directory) throws IOException {
        Map<String, String> found = new HashMap<>();
        boolean isBesideOthers = current(directory) != null;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.jar")) {
            for (Path file : files) {
                found.put(
                        file.getFileName().toString(),
                        isBesideOthers ? ReadFileState.ofHardLink(file) : ReadFileState.of(file));
            }
        }
        return found;
    }

    /** Returns null if there is no link, or if it leads nowhere, as in the middle of a manual upgrade. */
    private static @Nullable Path current(Path directory) {
        Path link = directory.resolveSibling("../" + LINK).normalize();
        try {
            return Files.isSymbolicLink(link)
                    ? link.resolve(directory.getFileName()).toRealPath()
                    : null;
        } catch (IOException nothingThere) {
            return null;
        }
    }

    /** Returns whether the files are still the same. Blocks. */
    boolean isUnchanged() {
        try {
            return jars(directory).equals(jars);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the link led to this installation before and leads to another one now. Blocks. */
    boolean isReplaced() {
        Path now = current(directory);
        return directory.equals(current) && now != null && !now.equals(directory);
    }

    /** Returns whether a call comes from the version that has replaced this one. Blocks. */
    boolean isReplacedBy(Path installation) {
        return !installation.equals(directory) && installation.equals(current(directory));
    }
}
