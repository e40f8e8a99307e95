package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.rescue.scratch.TableKey;
import io.tidemark.pipeline.rescue.undo.LoggedTransaction.Pages;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table in which a transaction may have changed rows, as one scratch server has it.
 *
 * @param name with its schema, quoted for SQL
 * @param kind as in {@code pg_class.relkind}
 * @param file changes when the table is rewritten or truncated
 * @param columns their names, quoted for SQL; without virtual ones, which have no value of their own
 * @param objectColumns the positions of those that may refer to large objects
 * @param definition the columns with their types
 * @param key the columns of the primary key or of another one that cannot be null; empty if there is none
 */
record UndoTable(
        long oid,
        String name,
        String kind,
        RelFileLocator file,
        Tree tree,
        boolean isEncrypted,
        List<String> columns,
        List<Integer> objectColumns,
        String definition,
        List<TableKey> key,
        Pages pages) {
    private static final long FIRST_OF_USERS = 16_384;

    private static final long DEPENDENCIES_ON_ROLES = 1214;
    private static final long COMMENTS = 2609;
    private static final Pattern HEX = Pattern.compile("[0-9a-f]+");

    /** Statistics are no rows of the user, and nothing depends on them. */
    private static final String TABLES = """
            WITH RECURSIVE of_objects (type) AS (
                SELECT 'oid'::regtype::oid UNION SELECT y.oid FROM of_objects JOIN pg_type y ON type IN (typbasetype, typelem))
            SELECT c.oid, c.oid::regclass::text, c.relkind, pg_relation_filenode(c.oid), coalesce(a.amname LIKE 'tde_heap%%', false), f.first, f.last,
                x.names, x.definition, x.objects, coalesce(nullif(c.reltablespace, 0), d.dattablespace), d.oid,
                coalesce(pg_partition_root(c.oid)::oid, c.oid),
                c.relispartition AND EXISTS (
                    SELECT FROM pg_trigger WHERE tgtype & 7 = 7 AND pg_partition_root(tgrelid) = pg_partition_root(c.oid))
            FROM (%s) f JOIN pg_class c USING (oid) LEFT JOIN pg_am a ON a.oid = c.relam JOIN pg_database d ON datname = current_database(), LATERAL (
                SELECT coalesce(string_agg(encode(convert_to(name, getdatabaseencoding()), 'hex'), ' ' ORDER BY n), '') AS names,
                    coalesce(string_agg(name || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY n), '') AS definition,
                    coalesce(string_agg(n::text, ' ') FILTER (WHERE atttypid IN (TABLE of_objects)), '') AS objects
                FROM (SELECT row_number() OVER (ORDER BY attnum) - 1 AS n, quote_ident(attname) AS name, atttypid, atttypmod
                    FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated <> 'v') stored) x
            WHERE c.relkind IN ('r', 'm') AND c.relpersistence = 'p'
                AND c.oid NOT IN ('pg_statistic'::regclass, 'pg_statistic_ext_data'::regclass)
            ORDER BY c.oid""";

    /**
     * The partitioned table within which its rows can move.
     *
     * @param root the OID of that table, or its own
     * @param hasInsertTrigger whether a partition has a trigger BEFORE INSERT FOR EACH ROW
     */
    record Tree(long root, boolean hasInsertTrigger) {}

    /**
     * Reads some tables, without their keys.
     *
     * @param relations a query with the columns oid, first and last
     */
    static List<UndoTable> read(PostgresConnection session, String relations) {
        return awaitList(session.rows(String.format(Locale.ROOT, TABLES, relations))
                .map(row -> new UndoTable(
                        Long.parseLong(value(row, 0)),
                        value(row, 1),
                        value(row, 2),
                        new RelFileLocator(
                                Long.parseLong(value(row, 10)),
                                Long.parseLong(value(row, 11)),
                                Long.parseLong(value(row, 3))),
                        new Tree(Long.parseLong(value(row, 12)), value(row, 13).equals("t")),
                        value(row, 4).equals("t"),
                        words(value(row, 7))
                                .map(hex ->
                                        session.encoding().decode(HexFormat.of().parseHex(hex)))
                                .toList(),
                        words(value(row, 9)).map(Integer::valueOf).toList(),
                        value(row, 8),
                        List.of(),
                        new Pages(Long.parseLong(value(row, 5)), Long.parseLong(value(row, 6))))));
    }

    private static Stream<String> words(String text) {
        return HEX.matcher(text).results().map(MatchResult::group);
    }

    UndoTable withKey(PostgresConnection session) {
        List<TableKey> found = TableKey.of(session, Long.toString(oid));
        return new UndoTable(
                oid, name, kind, file, tree, isEncrypted, columns, objectColumns, definition, found, pages);
    }

    /** Returns whether a script can change its rows. */
    boolean isOfUser() {
        return oid >= FIRST_OF_USERS && kind.equals("r");
    }

    boolean isOfLargeObjects() {
        return oid == LostObjects.PAGES || oid == LostObjects.METADATA;
    }

    boolean hasSameDefinition(UndoTable other) {
        return name.equals(other.name) && file.equals(other.file) && definition.equals(other.definition);
    }

    /**
     * Returns an expression for a whole row as text. A catalog may have columns that cannot be printed, and is only counted. Those of
     * large objects give the object's OID, which is their first column.
     */
    String line() {
        return isOfUser() ? asText(columns) : isOfLargeObjects() ? "t." + columns.get(0) : "''";
    }

    /** Returns the same for what tells a row from the others. */
    String identity() {
        return key.isEmpty() ? line() : asText(key.stream().map(TableKey::name).toList());
    }

    private static String asText(List<String> columns) {
        return columns.stream().map("t."::concat).collect(Collectors.joining(", ", "ROW(", ")::text"));
    }

    /** Returns the end of a query for the rows in the pages that the transaction has changed. */
    String inPages() {
        return " FROM ONLY " + name + " t WHERE t.ctid >= '(" + pages.first() + ",0)' AND t.ctid < '("
                + (pages.last() + 1) + ",0)'" + withoutLargeObjects();
    }

    /** The owner and the comment of a large object come and go with it, and are no sign of DDL. */
    private String withoutLargeObjects() {
        return oid == DEPENDENCIES_ON_ROLES
                ? " AND t.classid <> " + LostObjects.PAGES
                : oid == COMMENTS ? " AND t.classoid <> " + LostObjects.PAGES : "";
    }
}
