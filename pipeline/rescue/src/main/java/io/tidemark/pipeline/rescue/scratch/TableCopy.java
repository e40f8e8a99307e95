package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A table of the target under another name, to stand beside today's. It is one plain table with the columns, the rows and the key. So nothing of it
 * collides with the original, fires or refers to other tables, and only its owner can read it.
 *
 * @param name with its schema, quoted for SQL
 * @param key empty if the copy has none
 */
record TableCopy(SourceTable source, String name, List<TableKey> key) {

    /** The accident may have dropped a column's type too. */
    private static final String COLUMNS = """
        SELECT quote_ident(attname), format_type(atttypid, atttypmod),
            CASE WHEN attcollation <> typcollation THEN ' COLLATE ' || attcollation::regcollation ELSE '' END, pg_get_expr(adbin, adrelid), attnotnull
        FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
        WHERE attrelid = %d AND attnum > 0 AND NOT attisdropped AND attgenerated = '' AND %s ORDER BY attnum""";

    /** Blocks. */
    static TableCopy of(PostgresConnection session, SourceTable source, TableExport.CopyName asked) {
        String schema = asked.schema() == null
                ? ofSource(session, source, "relnamespace::regnamespace")
                : spelt(session, asked.schema());
        String name = schema + "." + spelt(session, asked.name());
        if (!awaitList(session.rows("SELECT WHERE to_regclass(" + literal(name) + ") = " + source.oid()))
                .isEmpty()) {
            throw new UsageError("--load-as names the table itself", "choose another name, or leave --load-as out");
        }
        List<TableKey> key = source.hasChildren() ? List.of() : TableKey.of(session, Long.toString(source.oid()));
        return new TableCopy(
                source, name, key.stream().map(TableKey::name).allMatch(source.columns()::contains) ? key : List.of());
    }

    private static String spelt(PostgresConnection session, String typed) {
        return StoredNames.quotedSpellings(session, typed).stream()
                .findFirst()
                .orElseThrow(() -> new UsageError("--load-as: the database's encoding has no name '" + typed + "'"));
    }

    private static String ofSource(PostgresConnection session, SourceTable source, String expression) {
        return value(
                await(session.query("SELECT " + expression + " FROM pg_class c WHERE oid = " + source.oid()))
                        .single(),
                0);
    }

    RowLoad load(PostgresConnection session) {
        return new RowLoad(
                name,
                source.stored(),
                source.columns(),
                ofSource(session, source, SearchPath.ofRole("c.relowner")),
                /* isThroughParent= */ false);
    }

    /** Returns the statements that make the empty table. */
    String definition(PostgresConnection session) {
        List<String> parts = new ArrayList<>();
        for (QueryResult.Row column : columns(session, "true")) {
            parts.add(literal(value(column, 0) + " ") + " || CASE WHEN to_regtype(" + literal(value(column, 1))
                    + ") IS NULL THEN 'text' ELSE " + literal(value(column, 1) + value(column, 2)) + " END");
        }
        if (!key.isEmpty()) {
            parts.add(
                    literal(key.stream().map(TableKey::name).collect(Collectors.joining(", ", "PRIMARY KEY (", ")"))));
        }
        return EnforcedEncryption.BEFORE_A_TABLE
                + ScriptText.block("BEGIN EXECUTE " + literal("CREATE TABLE " + name + " (")
                        + " || array_to_string(ARRAY[" + String.join(",\n    ", parts) + "]::text[], ', ') || ')"
                        + (source.isEncrypted() ? " USING tde_heap" : "") + "'; END")
                + EnforcedEncryption.withoutNeedlessAlter(
                        "ALTER TABLE " + name + " OWNER TO " + ofSource(session, source, "relowner::regrole") + ";\n")
                + Privileges.clear(List.of(name));
    }

    private List<QueryResult.Row> columns(PostgresConnection session, String condition) {
        return awaitList(session.rows(String.format(Locale.ROOT, COLUMNS, source.oid(), condition)));
    }

    /**
     * Returns the statements that give today's table a dropped column with its values; empty if the copy has no key or no such column. Later rows get the
     * default. No trigger fires, because it would change other columns.
     */
    Optional<String> columnBack(PostgresConnection session, String typed) {
        String table = ofSource(session, source, "oid::regclass");
        String named = StoredNames.spellings(session, typed).stream()
                .map(SqlText::literal)
                .collect(Collectors.joining(", ", "attname = ANY (ARRAY[", "]::name[])"));
        return columns(session, named).stream()
                .filter(column ->
                        !key.isEmpty() && key.stream().map(TableKey::name).noneMatch(value(column, 0)::equals))
                .findFirst()
                .map(column -> {
                    // The sequence of a serial column was dropped with it.
                    Optional<String> byDefault =
                            Optional.ofNullable(column.text(3)).filter(text -> !text.contains("nextval("));
                    return "SET LOCAL session_replication_role = replica; ALTER TABLE " + table + " ADD COLUMN "
                            + value(column, 0) + " "
                            + value(column, 1) + value(column, 2)
                            + byDefault
                                    .map(text -> " DEFAULT " + text
                                            + (value(column, 4).equals("t") ? " NOT NULL" : ""))
                                    .orElse("")
                            + "; UPDATE " + table + " t SET " + value(column, 0) + " = was." + value(column, 0)
                            + " FROM " + name + " was WHERE "
                            + key.stream()
                                    .map(part -> "t." + part.name() + " "
                                            + part.equality().replace("OPERATOR(pg_catalog.=)", "=") + " was."
                                            + part.name())
                                    .collect(Collectors.joining(" AND "));
                });
    }
}
