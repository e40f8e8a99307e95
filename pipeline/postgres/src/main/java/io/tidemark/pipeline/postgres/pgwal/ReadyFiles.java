package io.tidemark.pipeline.postgres.pgwal;

import io.tidemark.pipeline.postgres.wal.WalFileName;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The files that PostgreSQL wants archived, in the order in which it asks for them: history files first, then by name. Source:
 * PostgreSQL 17, ready_file_comparator (pgarch.c).
 */
public final class ReadyFiles {
    public static final Comparator<String> ORDER =
            Comparator.comparing((String name) -> !name.endsWith(".history")).thenComparing(Comparator.naturalOrder());

    private static final String SUFFIX = ".ready";

    private final Path directory;
    private final AtomicLong sorted = new AtomicLong();

    public ReadyFiles(Path dataDirectory) {
        this.directory = dataDirectory.resolve("pg_wal/archive_status");
    }

    /** Returns whether PostgreSQL still wants the file archived. Blocks. */
    public boolean has(String name) {
        return Files.exists(directory.resolve(name + SUFFIX));
    }

    /** Returns how many entries all listings together have sorted. */
    public long sorted() {
        return sorted.get();
    }

    public Path directory() {
        return directory;
    }

    /** Lists the names. Blocks. */
    public List<String> names() throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
            for (Path entry : entries) {
                String file = String.valueOf(entry.getFileName());
                String name = file.substring(0, file.length() - SUFFIX.length());
                if (WalFileName.parse(name).isPresent()) {
                    names.add(name);
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        names.sort(ORDER);
        sorted.addAndGet(names.size());
        return names;
    }
}
