package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.postgres.wal.heap.UpdatedColumns.Layout;
import io.tidemark.pipeline.rescue.scratch.TableKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A table in which a transaction may have changed rows, as one scratch server has it.
 *
 * @param name with its schema, quoted for SQL
 * @param kind as in {@code pg_class.relkind}
 * @param file changes when the table is rewritten or truncated
 * @param attributes all its columns, also dropped and virtual ones
 * @param key the columns of the primary key or of another one that cannot be null; empty if there is none
 */
record UndoTable(
        long oid,
        String name,
        String kind,
        RelFileLocator file,
        Tree tree,
        boolean isEncrypted,
        List<Column> attributes,
        List<TableKey> key) {
    private static final long FIRST_OF_USERS = 16_384;

    private static final long DEPENDENCIES_ON_ROLES = 1214;
    private static final long COMMENTS = 2609;

    /** The fields of {@code pg_class} and {@code pg_index} that TRUNCATE changes. */
    private static final Map<Long, String> ABOUT_FILES = Map.of(
            1259L, "relfilenode,relpages,reltuples,relallvisible,relallfrozen,relfrozenxid,relminmxid",
            2610L, "indcheckxmin");

    /** Statistics are no rows of the user, and nothing depends on them. */
    private static final String TABLES = """
            SELECT c.oid, c.oid::regclass::text, c.relkind, pg_relation_filenode(c.oid), coalesce(a.amname LIKE 'tde_heap%%', false),
                coalesce(nullif(c.reltablespace, 0), d.dattablespace), CASE WHEN c.relisshared THEN 0 ELSE d.oid END,
                coalesce(pg_partition_root(c.oid)::oid, c.oid),
                c.relispartition AND EXISTS (
                    SELECT FROM pg_trigger WHERE tgtype & 7 = 7 AND pg_partition_root(tgrelid) = pg_partition_root(c.oid))
            FROM pg_class c LEFT JOIN pg_am a ON a.oid = c.relam JOIN pg_database d ON datname = current_database()
            WHERE c.oid IN (%s) AND c.relkind IN ('r', 'm') AND c.relpersistence = 'p'
                AND c.oid NOT IN ('pg_statistic'::regclass, 'pg_statistic_ext_data'::regclass)
            ORDER BY c.oid""";

    private static final String COLUMNS = """
            WITH RECURSIVE of_objects (type) AS (
                SELECT 'oid'::regtype::oid UNION SELECT y.oid FROM of_objects JOIN pg_type y ON type IN (typbasetype, typelem))
            SELECT attrelid, attnum, quote_ident(attname), format_type(atttypid, atttypmod), NOT attisdropped AND attgenerated <> 'v',
                atttypid IN (TABLE of_objects), attlen, 1 << strpos('sid', attalign::text), atthasmissing, xmin, attgenerated <> ''
            FROM pg_attribute WHERE attrelid IN (%s) AND attnum > 0 ORDER BY attrelid, attnum""";

    /**
     * The partitioned table within which its rows can move.
     *
     * @param root the OID of that table, or its own
     * @param hasInsertTrigger whether a partition has a trigger BEFORE INSERT FOR EACH ROW
     */
    record Tree(long root, boolean hasInsertTrigger) {}

    /**
     * @param name quoted for SQL
     * @param isStored false for a dropped or a virtual column
     * @param refersToObjects whether its values may be OIDs of large objects
     * @param definedBy the last transaction that has changed the column's definition
     */
    record Column(
            int number,
            String name,
            String type,
            boolean isStored,
            boolean refersToObjects,
            Layout layout,
            long definedBy,
            boolean isGenerated) {

        /** A column that was dropped and added again has another number. */
        boolean isSame(Column other) {
            return number == other.number && name.equals(other.name) && type.equals(other.type);
        }
    }

    /**
     * Reads some tables, without their keys.
     *
     * @param oids a query for their OIDs
     */
    static List<UndoTable> read(PostgresConnection session, String oids) {
        Map<Long, List<Column>> columns = new HashMap<>();
        awaitEach(
                session.rows(String.format(Locale.ROOT, COLUMNS, oids)),
                row -> columns.computeIfAbsent(number(row, 0), first -> new ArrayList<>())
                        .add(new Column(
                                (int) number(row, 1),
                                value(row, 2),
                                value(row, 3),
                                isTrue(row, 4),
                                isTrue(row, 5),
                                new Layout((int) number(row, 6), (int) number(row, 7), isTrue(row, 8)),
                                number(row, 9),
                                isTrue(row, 10))));
        return awaitList(session.rows(String.format(Locale.ROOT, TABLES, oids))
                .map(row -> new UndoTable(
                        number(row, 0),
                        value(row, 1),
                        value(row, 2),
                        new RelFileLocator(number(row, 5), number(row, 6), number(row, 3)),
                        new Tree(number(row, 7), isTrue(row, 8)),
                        isTrue(row, 4),
                        List.copyOf(columns.getOrDefault(number(row, 0), List.of())),
                        List.of())));
    }

    private static long number(QueryResult.Row row, int column) {
        return Long.parseLong(value(row, column));
    }

    private static boolean isTrue(QueryResult.Row row, int column) {
        return value(row, column).equals("t");
    }

    static List<String> oids(List<UndoTable> tables) {
        return tables.stream().map(table -> Long.toString(table.oid())).toList();
    }

    UndoTable withKey(PostgresConnection session) {
        return isOfUser()
                ? new UndoTable(
                        oid, name, kind, file, tree, isEncrypted, attributes, TableKey.of(session, Long.toString(oid)))
                : this;
    }

    /** Returns the table with only the columns that an earlier state has too. */
    UndoTable sharedWith(UndoTable earlier) {
        List<Column> before = earlier.columns();
        List<Column> kept = columns().stream()
                .filter(column -> before.stream().anyMatch(column::isSame))
                .toList();
        return new UndoTable(oid, name, kind, file, tree, isEncrypted, kept, key);
    }

    /** Returns the columns that have a value in {@link #line}. */
    List<Column> columns() {
        return attributes.stream().filter(Column::isStored).toList();
    }

    List<String> columnNames() {
        return columns().stream().map(Column::name).toList();
    }

    /** Returns the columns with their types. */
    String definition() {
        return columns().stream()
                .map(column -> column.name() + " " + column.type())
                .collect(Collectors.joining(", "));
    }

    /** Returns the name for people. */
    String shown() {
        return ServerEncoding.shown(name);
    }

    /** Returns whether a script can change its rows. */
    boolean isOfUser() {
        return oid >= FIRST_OF_USERS && kind.equals("r");
    }

    boolean isOfLargeObjects() {
        return oid == LostObjects.PAGES || oid == LostObjects.METADATA;
    }

    /** Returns whether this is {@code pg_class} or {@code pg_index}. Their {@link #line} lacks the fields that TRUNCATE changes. */
    boolean describesFiles() {
        return ABOUT_FILES.containsKey(oid);
    }

    /**
     * Returns an expression for a whole row as text. Most catalogs may have columns that cannot be printed, and are only counted. Those of
     * large objects give the object's OID, which is their first column.
     */
    String line() {
        if (describesFiles()) {
            return "(to_jsonb(t.*) - '{" + ABOUT_FILES.get(oid) + "}'::text[])::text";
        }
        return isOfUser()
                ? asText(columnNames())
                : isOfLargeObjects() ? "t." + columnNames().get(0) : "''";
    }

    /** Returns the same for what tells a row from the others. */
    String identity() {
        return key.isEmpty() ? line() : asText(key.stream().map(TableKey::name).toList());
    }

    private static String asText(List<String> columns) {
        return columns.stream().map("t."::concat).collect(Collectors.joining(", ", "ROW(", ")::text"));
    }

    /** Returns the end of a condition. The owner and the comment of a large object come and go with it, and are no sign of DDL. */
    String withoutLargeObjects() {
        return oid == DEPENDENCIES_ON_ROLES
                ? " AND t.classid <> " + LostObjects.PAGES
                : oid == COMMENTS ? " AND t.classoid <> " + LostObjects.PAGES : "";
    }
}
