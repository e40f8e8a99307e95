package io.tidemark.pipeline.search.rows;

import io.tidemark.pipeline.postgres.wal.RowChange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Notes which kinds of objects besides relations one transaction has made, changed or dropped. It knows the catalogs by their first files, so it misses
 * those that were rewritten. For one thread.
 */
final class CatalogRows {
    private static final long COMMENTS = 2609;
    private static final long LARGE_OBJECTS = 2995;
    private static final long RELATIONS = 1259;
    private static final long TYPES = 1247;

    private static final Map<Long, String> KINDS = Map.ofEntries(
            Map.entry(TYPES, "types"),
            Map.entry(1255L, "functions"),
            Map.entry(RELATIONS, "options or privileges of relations"),
            Map.entry(1260L, "roles"),
            Map.entry(1261L, "memberships of roles"),
            Map.entry(2604L, "defaults"),
            Map.entry(2606L, "constraints"),
            Map.entry(COMMENTS, "comments"),
            Map.entry(2611L, "partitions or inheritance"),
            Map.entry(2615L, "schemas"),
            Map.entry(2618L, "views or rules"),
            Map.entry(2620L, "triggers"),
            Map.entry(3079L, "extensions"),
            Map.entry(3256L, "policies"),
            Map.entry(3381L, "statistics objects"),
            Map.entry(3501L, "values of enums"),
            Map.entry(6104L, "publications"),
            Map.entry(6106L, "publications"));

    /** For each catalog: the inserted and the deleted rows. */
    private final Map<Long, long[]> counts = new HashMap<>();

    void add(RowChange change) {
        long file = change.file().relation();
        if (KINDS.containsKey(file) || file == LARGE_OBJECTS) {
            long[] rows = counts.computeIfAbsent(file, first -> new long[2]);
            rows[0] += change.kind() == RowChange.Kind.INSERTED ? change.rows() : 0;
            rows[1] += change.kind() == RowChange.Kind.DELETED ? change.rows() : 0;
        }
    }

    /**
     * Returns words such as {@code functions}. A catalog that has lost as many rows as it has got is left out, because a temporary table does that.
     *
     * @param relations how many changes of relations are known. They explain the changes of {@code pg_class} and {@code pg_type}
     */
    List<String> kinds(int relations) {
        return counts.entrySet().stream()
                .filter(one -> one.getValue()[0] == 0 || one.getValue()[0] != one.getValue()[1])
                .map(Map.Entry::getKey)
                .filter(file -> file != LARGE_OBJECTS && (file != COMMENTS || !counts.containsKey(LARGE_OBJECTS)))
                .filter(file -> relations == 0 || (file != RELATIONS && file != TYPES))
                .map(KINDS::get)
                .distinct()
                .sorted()
                .toList();
    }
}
