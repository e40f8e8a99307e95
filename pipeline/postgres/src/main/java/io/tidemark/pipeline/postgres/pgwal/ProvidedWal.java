package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Collectors;

/**
 * The list of complete WAL files that a restore has put into {@code pg_wal}, because the repository does not have them. It is in
 * the data directory, with one name in each line. PostgreSQL reads such a file only after archive-get has called it absent. So
 * archive-get does that, even if later files in the repository show that it is missing there.
 */
public final class ProvidedWal {
    public static final String FILE = "tidemark.provided";

    private ProvidedWal() {}

    public static byte[] content(Collection<WalFileName> files) {
        return files.stream()
                .map(name -> name + "\n")
                .sorted()
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns whether the file is on the list and still in {@code pg_wal}. Blocks. */
    public static boolean has(Path dataDirectory, WalFileName file) {
        try {
            return Files.isRegularFile(dataDirectory.resolve("pg_wal").resolve(file.toString()))
                    && WholeFile.LIST
                            .text(dataDirectory.resolve(FILE))
                            .lines()
                            .toList()
                            .contains(file.toString());
        } catch (IOException noList) {
            return false;
        }
    }
}
