package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Tells from a commit which relations and columns its transaction has changed in the catalogs. The commit has a message for each such relation, and one
 * for each changed row of {@code pg_attribute}, with the hash of the relation's OID and the column's number.
 *
 * <p>Source: PostgreSQL 15 to 19, utils/cache/catcache.c, CatalogCacheComputeHashValue; utils/syscache.h.
 */
final class ChangedColumns {
    /** The number of the cache ATTNUM. */
    private static final int BY_NUMBER = 7;

    /** The number of each column, by its part of the hash. */
    private static final Map<Integer, Integer> NUMBERS = new HashMap<>();

    static {
        IntStream.rangeClosed(1, DroppedColumns.MOST_COLUMNS)
                .forEach(number -> NUMBERS.put(Integer.rotateLeft(ChangedRows.hash(number), Byte.SIZE), number));
    }

    private ChangedColumns() {}

    static Map<XactData.Table, SortedSet<Integer>> of(WalRecord record) {
        List<ChangedRows.Message> all = ChangedRows.all(record);
        Set<Integer> hashes = new HashSet<>();
        all.stream().filter(message -> message.cache() == BY_NUMBER).forEach(message -> hashes.add(message.hash()));
        Map<XactData.Table, SortedSet<Integer>> found = new LinkedHashMap<>();
        for (ChangedRows.Message message : all) {
            if (message.isOfRelation()) {
                found.computeIfAbsent(
                        new XactData.Table(message.database(), Integer.toUnsignedLong(message.hash())),
                        table -> columns(ChangedRows.hash(message.hash()), hashes));
            }
        }
        return found;
    }

    private static SortedSet<Integer> columns(int ofTable, Set<Integer> hashes) {
        SortedSet<Integer> columns = new TreeSet<>();
        if (!hashes.isEmpty()) {
            NUMBERS.forEach((ofNumber, number) -> {
                if (hashes.contains(ofTable ^ ofNumber)) {
                    columns.add(number);
                }
            });
        }
        return columns;
    }
}
