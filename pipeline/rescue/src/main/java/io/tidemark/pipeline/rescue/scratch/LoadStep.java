package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tables whose rows are loaded together. A step comes after the tables that its foreign keys refer to, because pg_dump does not see to
 * that for partitions.
 *
 * @param path the search path of the tables' owner
 */
record LoadStep(String path, List<String> tables) {
    /** A foreign key that can be deferred needs no order. */
    private static final String TABLES = """
        WITH named AS (SELECT * FROM unnest(%s) WITH ORDINALITY AS named (oid, n))
        SELECT n, %s, array_to_string(ARRAY(
            SELECT other.n FROM pg_constraint LEFT JOIN pg_partition_tree(confrelid) ON true
            JOIN named other ON other.oid = coalesce(relid, confrelid) AND other.oid <> conrelid
            WHERE conrelid = c.oid AND contype = 'f' AND NOT condeferrable), ' ')
        FROM named JOIN pg_class c USING (oid) WHERE relkind = 'r' ORDER BY n""";

    private record Table(String name, String path, List<String> refersTo) {}

    /** @param names with their schemas, both always in double quotes */
    static List<LoadStep> of(PostgresConnection session, List<String> names) {
        Map<String, Table> left = new LinkedHashMap<>();
        for (QueryResult.Row row : awaitList(session.rows(
                String.format(Locale.ROOT, TABLES, ScriptText.relations(names), SearchPath.ofRole("c.relowner"))))) {
            String name = names.get(Integer.parseInt(value(row, 0)) - 1);
            left.put(
                    value(row, 0),
                    new Table(name, value(row, 1), Arrays.asList(value(row, 2).split(" ", -1))));
        }
        List<LoadStep> steps = new ArrayList<>();
        while (!left.isEmpty()) {
            List<Table> free = left.values().stream()
                    .filter(table -> table.refersTo().stream().noneMatch(left::containsKey))
                    .toList();
            // For tables that refer to each other in a circle, pg_dump chooses an order.
            List<Table> next = free.isEmpty() ? List.copyOf(left.values()) : free;
            next.stream()
                    .collect(Collectors.groupingBy(
                            Table::path, LinkedHashMap::new, Collectors.mapping(Table::name, Collectors.toList())))
                    .forEach((path, tables) -> steps.add(new LoadStep(path, tables)));
            left.values().removeAll(next);
        }
        return steps;
    }
}
