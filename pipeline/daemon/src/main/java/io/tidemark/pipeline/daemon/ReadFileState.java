package io.tidemark.pipeline.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;

/** Describes the state of a file, so that a change can be noticed. */
final class ReadFileState {
    private ReadFileState() {}

    /** Returns inode, size and times of the file, with links followed. Blocks. */
    static String of(Path file) throws IOException {
        return new TreeMap<>(Files.readAttributes(file, "unix:ino,size,lastModifiedTime,ctime")).toString();
    }

    /** Does the same, but returns the name of the error if the file cannot be examined. Blocks. */
    static String orWhyNot(Path file) {
        try {
            return of(file);
        } catch (IOException e) {
            return e.getClass().getSimpleName();
        }
    }

    /** Leaves out the time of the inode, which changes when a package manager adds or removes another link to the file. Blocks. */
    static String ofHardLink(Path file) throws IOException {
        return new TreeMap<>(Files.readAttributes(file, "unix:ino,size,lastModifiedTime")).toString();
    }
}
