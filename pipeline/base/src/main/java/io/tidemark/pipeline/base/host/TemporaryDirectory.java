package io.tidemark.pipeline.base.host;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds the directory for temporary files. On hardened servers and in containers {@code /tmp} may be read-only. */
public final class TemporaryDirectory {
    /** How the names of the directories of scratch servers begin. */
    public static final String SCRATCH_PREFIX = "tidemark-scratch-";

    private static final List<Path> INSTEAD = List.of(Path.of("/var/tmp"), Path.of("/dev/shm"));

    private TemporaryDirectory() {}

    /** Returns Java's temporary directory, or another one if nothing can be written there. Blocks on files. */
    public static Path writable() {
        return firstWritable(Path.of(System.getProperty("java.io.tmpdir", "/tmp")), INSTEAD);
    }

    /** Returns the directory for files that may be large: the one that TMPDIR names, or else {@link #writable}. */
    public static Path forLargeFiles() {
        String named = System.getenv("TMPDIR");
        return named == null ? writable() : Path.of(named);
    }

    /** Returns the first if none can be written: the error that follows then names the directory that the user knows. */
    static Path firstWritable(Path first, List<Path> others) {
        return Stream.concat(Stream.of(first), others.stream())
                .filter(place -> Files.isDirectory(place) && Files.isWritable(place))
                .findFirst()
                .orElse(first);
    }
}
