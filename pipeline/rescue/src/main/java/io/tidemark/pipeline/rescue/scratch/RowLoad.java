package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one COPY of a script loads.
 *
 * @param table gets them
 * @param sources the tables of the scratch server that have them
 * @param columns quoted for SQL; without generated ones
 * @param path the search path of the table's owner
 */
record RowLoad(String table, List<String> sources, List<String> columns, String path, boolean isThroughParent) {

    /** The digest of one row. The script has the same expressions, in which the first argument stands for the columns. */
    static final String OF_ROW = "sha256(convert_to(ROW(%s)::text, '@ENCODING@'))";

    static final long MODULUS = 1_000_000_000_000_000_000L;

    /** The digest of all rows of a query, in any order. */
    static final String OF_ALL = "mod(coalesce(sum(('x' || left(encode(" + OF_ROW
            + ", 'hex'), 15))::bit(60)::bigint), 0), " + MODULUS + ")::bigint";

    /**
     * A foreign key that can be deferred needs no order. Enum values have other hashes in another database, so the rows of such partitions go through
     * the topmost parent.
     */
    private static final String TABLES = """
        WITH named AS (SELECT * FROM unnest(%s) WITH ORDINALITY AS named (oid, n))
        SELECT n, %s, array_to_string(ARRAY(
            SELECT other.n FROM pg_constraint LEFT JOIN pg_partition_tree(confrelid) ON true
            JOIN named other ON other.oid = coalesce(relid, confrelid) AND other.oid <> conrelid
            WHERE conrelid = c.oid AND contype = 'f' AND NOT condeferrable), ' '), CASE WHEN EXISTS (
            SELECT FROM pg_partition_ancestors(c.oid) JOIN pg_partitioned_table ON partrelid = relid JOIN pg_opclass o ON o.oid = ANY (partclass)
            WHERE partstrat = 'h' AND opcname = 'enum_ops') THEN pg_partition_root(c.oid) END
        FROM named JOIN pg_class c USING (oid) WHERE relkind = 'r' ORDER BY n""";

    private record Source(
            String name,
            String path,
            List<String> refersTo,
            @Nullable String parent) {}

    /**
     * Returns the loads of some tables, each after those that its foreign keys refer to. Blocks.
     *
     * @param names with their schemas, both always in double quotes
     */
    static List<RowLoad> of(PostgresConnection session, List<String> names) {
        Map<String, Source> left = new LinkedHashMap<>();
        for (QueryResult.Row row : awaitList(session.rows(
                String.format(Locale.ROOT, TABLES, ScriptText.relations(names), SearchPath.ofRole("c.relowner"))))) {
            String name = names.get(Integer.parseInt(value(row, 0)) - 1);
            left.put(
                    value(row, 0),
                    new Source(name, value(row, 1), Arrays.asList(value(row, 2).split(" ", -1)), row.text(3)));
        }
        Map<String, List<Source>> ordered = new LinkedHashMap<>();
        while (!left.isEmpty()) {
            Map<String, Source> next = new LinkedHashMap<>(left);
            next.values().removeIf(table -> table.refersTo().stream().anyMatch(left::containsKey));
            // Tables that refer to each other in a circle have no right order.
            next = next.isEmpty() ? new LinkedHashMap<>(left) : next;
            next.values()
                    .forEach(table -> ordered.computeIfAbsent(
                                    Objects.requireNonNullElse(table.parent(), table.name()), any -> new ArrayList<>())
                            .add(table));
            next.keySet().forEach(left::remove);
        }
        List<RowLoad> loads = new ArrayList<>();
        ordered.forEach((table, sources) -> loads.add(new RowLoad(
                table,
                sources.stream().map(Source::name).toList(),
                SourceTable.columns(session, literal(table) + "::regclass"),
                sources.get(0).path(),
                sources.get(0).parent() != null)));
        return loads;
    }

    /** Returns the list of the columns, for COPY. */
    String columnList() {
        return columns.isEmpty() ? "" : " (" + String.join(", ", columns) + ")";
    }

    /** @param reader a session of {@link TableReader}, with {@link ScriptFrame#SETTINGS} */
    long digest(PostgresConnection reader, ChosenRows chosen) {
        String digest = String.format(
                Locale.ROOT,
                OF_ALL.replace("@ENCODING@", reader.encoding().name()),
                columns.stream().map("t."::concat).collect(Collectors.joining(", ")));
        return sources.stream()
                .flatMapToLong(source -> chosen.aggregate(reader, source, digest))
                .reduce(0, (sum, one) -> (sum + one) % MODULUS);
    }
}
