package io.tidemark.pipeline.restore.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Removes directories with all that is in them. It follows no link. Blocks. */
public final class DirectoryTree {
    private DirectoryTree() {}

    public static void remove(Path entry) throws IOException {
        remove(entry, entry);
    }

    /** @param last the entry that goes last, so that a run that was interrupted can be recognized */
    static void remove(Path entry, Path last) throws IOException {
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
            removeContent(entry, last);
        }
        Files.delete(entry);
    }

    /** Does the same, but leaves the empty directory. */
    public static void removeContent(Path directory, Path last) throws IOException {
        List<Path> inside;
        try (Stream<Path> entries = Files.list(directory)) {
            inside = entries.sorted(Comparator.comparing(last::equals)).toList();
        }
        for (Path one : inside) {
            remove(one, last);
        }
    }
}
