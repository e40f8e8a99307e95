package io.tidemark.it.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;

/** What can happen to the file of a relation, behind the back of its server. */
public enum FileHarm {
    DELETED,
    CUT,
    LINKED;

    private static final int PAGE_BYTES = 8192;

    /**
     * Harms a file until the result is closed. A cut file keeps half of its pages.
     *
     * @param away a free name on the same file system
     */
    public Closeable to(Path file, Path away) throws IOException {
        if (this == CUT) {
            byte[] whole = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(whole, whole.length / PAGE_BYTES / 2 * PAGE_BYTES));
            return () -> Files.write(file, whole);
        }
        Files.move(file, away);
        if (this == LINKED) {
            Files.createSymbolicLink(file, away);
        }
        return () -> Files.move(away, file, StandardCopyOption.REPLACE_EXISTING);
    }
}
