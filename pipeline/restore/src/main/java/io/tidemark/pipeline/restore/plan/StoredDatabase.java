package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.catalog.names.StoredRow;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.wal.heap.HeapPage;
import io.tidemark.pipeline.wal.heap.HeapRow;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * A row of {@code pg_database}, read from the table's file in the backup. Pure.
 *
 * <p>Source: PostgreSQL 15 to 19, catalog/pg_database.h.
 */
record StoredDatabase(long oid, String name, boolean isTemplate) {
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
     * Returns the newest row of each database, as far as the file itself shows it.
     *
     * @param heap whole pages
     * @param hasFiles tells a dropped database from one whose row is being changed
     */
    static List<StoredDatabase> rows(byte[] heap, int blockSize, LongPredicate hasFiles) {
        Map<Long, StoredRow> newest = new TreeMap<>();
        Map<StoredRow, Boolean> templates = new HashMap<>();
        for (int at = 0; at + blockSize <= heap.length; at += blockSize) {
            for (HeapRow row : new HeapPage(ByteBuffer.wrap(heap, at, blockSize)).rows()) {
                if (row.columns().limit() > TEMPLATE_AT) {
                    StoredRow.of(row, NamingCatalog.DATABASE, /* postgresMajor= */ 0)
                            .ifPresent(version -> {
                                newest.merge(version.content().oid(), version, StoredRow::newer);
                                templates.put(version, row.columns().get(TEMPLATE_AT) != 0);
                            });
                }
            }
        }
        return newest.values().stream()
                .filter(row -> row.state() == HeapRow.State.VALID
                        || hasFiles.test(row.content().oid()))
                .map(row -> new StoredDatabase(
                        row.content().oid(), row.content().name(), templates.getOrDefault(row, false)))
                .toList();
    }
}
