package io.tidemark.pipeline.server.corrections;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads the system catalogs of one database, or the shared ones, from their files. pg_tde encrypts none of them. Blocks.
 *
 * @param directory {@code global}, or that of the database
 */
public record LocalCatalogs(Path directory, int pageBytes, int postgres) {
    /** Returns the numbers of the files that may have a catalog. After VACUUM FULL, that is no longer its OID. */
    Set<Long> filesOf(long catalog) throws IOException {
        Map<Long, Long> mapped =
                NamingCatalog.allFilesIn(ByteBuffer.wrap(WholeFile.SMALL.bytes(directory.resolve(NamingCatalog.MAP))));
        if (mapped.containsKey(catalog) || exists(catalog)) {
            return Set.of(mapped.getOrDefault(catalog, catalog));
        }
        Set<Long> files = new HashSet<>();
        if (mapped.containsKey(NamingCatalog.RELATION.table())) {
            eachRow(
                    NamingCatalog.RELATION.table(),
                    columns -> CatalogRow.ofRelation(columns, postgres)
                            .filter(row -> row.oid() == catalog)
                            .map(row -> requireNonNull(row.relation()).file())
                            .filter(this::exists)
                            .ifPresent(files::add));
        }
        if (files.isEmpty()) {
            throw new NoSuchFileException(
                    directory.resolve(Long.toString(catalog)).toString());
        }
        return files;
    }

    private boolean exists(long file) {
        return Files.exists(directory.resolve(Long.toString(file)));
    }

    /** Returns whether the catalog has a page, even one without rows. */
    boolean hasPages(long catalog) throws IOException {
        return filesOf(catalog).stream()
                .anyMatch(file -> directory.resolve(file.toString()).toFile().length() > 0);
    }

    /** Passes on the columns of each row that is not known to be dead. They are lent. */
    public void eachRow(long catalog, Consumer<ByteBuffer> rows) throws IOException {
        for (long number : filesOf(catalog)) {
            Path file = directory.resolve(Long.toString(number));
            for (int segment = 1; segment == 1 || Files.exists(file); segment++) {
                eachRow(file, rows);
                file = directory.resolve(number + "." + segment);
            }
        }
    }

    private void eachRow(Path file, Consumer<ByteBuffer> rows) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
            byte[] page = new byte[pageBytes];
            while (in.readNBytes(page, 0, pageBytes) == pageBytes) {
                new HeapPage(ByteBuffer.wrap(page))
                        .rows().stream()
                                .filter(row ->
                                        row.creation() != HeapRow.Counts.NO && row.removal() != HeapRow.Counts.YES)
                                .forEach(row -> rows.accept(row.columns().order(ByteOrder.LITTLE_ENDIAN)));
            }
        }
    }
}
