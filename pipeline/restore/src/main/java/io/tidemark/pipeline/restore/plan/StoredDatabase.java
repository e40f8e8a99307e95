package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.heap.CatalogRow;
import io.tidemark.pipeline.postgres.wal.heap.HeapPage;
import io.tidemark.pipeline.postgres.wal.heap.HeapRow;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.search.names.StoredVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongPredicate;

/**
 * A row of {@code pg_database}, read from the table's file in the backup.
 *
 * <p>Source: PostgreSQL 15 to 19, catalog/pg_database.h.
 *
 * @param locales of the operating system, which each login needs
 */
record StoredDatabase(long oid, String name, boolean isTemplate, Set<String> locales) {
    private static final int NAME_BYTES = 64;
    /** The column {@code datistemplate} comes after the owner, the encoding and the locale provider. */
    private static final int TEMPLATE_AT = 4 + NAME_BYTES + 4 + 4 + 1;
    /**
     * Returns the number of the file in {@code global} that holds the table.
     *
     * @param map the content of {@code global/pg_filenode.map}
     */
    static long fileNumber(byte[] map) {
        return NamingCatalog.DATABASE
                .fileIn(map)
                .orElseThrow(() -> new IntegrityFailed("global/pg_filenode.map does not say where pg_database is"));
    }

    /**
     * Returns the row of each database.
     *
     * @param heap whole pages
     * @param hasFiles tells a dropped database from one whose row is being changed
     * @param judge looks up the transactions of a row, and returns empty if it does not count. It is asked only if a database has rows that differ
     */
    static List<StoredDatabase> rows(
            byte[] heap,
            int blockSize,
            LongPredicate hasFiles,
            Function<HeapRow, Optional<StoredVersion<HeapRow>>> judge) {
        Map<Long, List<HeapRow>> versions = new TreeMap<>();
        for (int at = 0; at + blockSize <= heap.length; at += blockSize) {
            for (HeapRow row : new HeapPage(ByteBuffer.wrap(heap, at, blockSize)).rows()) {
                if (row.columns().limit() > TEMPLATE_AT && row.creation() != HeapRow.Counts.NO) {
                    versions.computeIfAbsent(of(row).oid(), first -> new ArrayList<>())
                            .add(row);
                }
            }
        }
        versions.entrySet()
                .removeIf(one ->
                        one.getValue().stream().noneMatch(HeapRow::seemsCurrent) && !hasFiles.test(one.getKey()));
        return versions.values().stream().map(all -> of(counting(all, judge))).toList();
    }

    /** The WAL of the backup has the changes that were made during it. One that was open before is taken to commit. */
    private static HeapRow counting(List<HeapRow> all, Function<HeapRow, Optional<StoredVersion<HeapRow>>> judge) {
        return all.stream().map(StoredDatabase::of).distinct().count() == 1
                ? all.get(0)
                : all.stream()
                        .flatMap(row -> judge.apply(row).stream())
                        .min(Comparator.comparing(version -> version.removedBy() != 0))
                        .map(StoredVersion::row)
                        .orElse(all.get(0));
    }

    private static StoredDatabase of(HeapRow version) {
        ByteBuffer columns = version.columns();
        CatalogRow row = CatalogRow.ofOther(columns).orElseThrow();
        List<String> texts = CatalogTexts.of(columns, CatalogTexts.OF_DATABASE_AT);
        return new StoredDatabase(
                row.oid(),
                row.name(),
                columns.get(TEMPLATE_AT) != 0,
                new TreeSet<>(texts.subList(0, Math.min(2, texts.size()))));
    }
}
