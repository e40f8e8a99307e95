package io.tidemark.pipeline.restore.plan;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.catalog.names.StoredRow;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.wal.heap.HeapPage;
import io.tidemark.pipeline.wal.heap.HeapRow;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * A row of {@code pg_database}, read from the table's file in the backup. Pure.
 *
 * <p>Source: PostgreSQL 15 to 19, catalog/pg_database.h.
 *
 * @param locales of the operating system, which each login needs
 */
record StoredDatabase(long oid, String name, boolean isTemplate, Set<String> locales) {
    private static final int NAME_BYTES = 64;
    /** The column {@code datistemplate} comes after the owner, the encoding and the locale provider. */
    private static final int TEMPLATE_AT = 4 + NAME_BYTES + 4 + 4 + 1;
    /** The texts {@code datcollate} and {@code datctype} follow the columns of fixed length. */
    private static final int LOCALES_AT = 96;

    StoredDatabase(long oid, String name, boolean isTemplate) {
        this(oid, name, isTemplate, Set.of());
    }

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
        Map<StoredRow, ByteBuffer> columns = new HashMap<>();
        for (int at = 0; at + blockSize <= heap.length; at += blockSize) {
            for (HeapRow row : new HeapPage(ByteBuffer.wrap(heap, at, blockSize)).rows()) {
                if (row.columns().limit() > TEMPLATE_AT) {
                    StoredRow.of(row, NamingCatalog.DATABASE, /* postgresMajor= */ 0)
                            .ifPresent(version -> {
                                newest.merge(version.content().oid(), version, StoredRow::newer);
                                columns.put(version, row.columns());
                            });
                }
            }
        }
        return newest.values().stream()
                .filter(row -> row.state() == HeapRow.State.VALID
                        || hasFiles.test(row.content().oid()))
                .map(row -> of(row, requireNonNull(columns.get(row))))
                .toList();
    }

    private static StoredDatabase of(StoredRow row, ByteBuffer columns) {
        Set<String> locales = new TreeSet<>();
        int at = LOCALES_AT;
        // A short text begins with one odd byte, whose other bits are the length with that byte.
        for (int i = 0; i < 2 && at < columns.limit() && (columns.get(at) & 1) == 1; i++) {
            int length = (columns.get(at) & 0xff) >> 1;
            if (length < 1 || at + length > columns.limit()) {
                break;
            }
            locales.add(StandardCharsets.ISO_8859_1
                    .decode(columns.slice(at + 1, length - 1))
                    .toString());
            at += length;
        }
        return new StoredDatabase(row.content().oid(), row.content().name(), columns.get(TEMPLATE_AT) != 0, locales);
    }
}
