package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * A table of the target under another name, to stand beside today's. It is one plain table with the columns, the rows and the key. So nothing of it
 * collides with the original, fires or refers to other tables, and it has no privileges but its owner's.
 *
 * @param name with its schema, quoted for SQL
 * @param key empty if the copy has none
 * @param procedure the name for {@link ColumnsBack}, in the same form
 */
record TableCopy(SourceTable source, String name, List<TableKey> key, String procedure) {

    /** The accident may have dropped a column's type too, or replaced an enum by one with fewer labels. */
    private static final String COLUMNS = """
        SELECT format('%%L || CASE WHEN to_regtype(%%L) IS NULL OR %%s THEN ''text'' ELSE %%L END', quote_ident(attname) || ' ', type,
            CASE typtype WHEN 'e' THEN format('NOT ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = to_regtype(%%L)) @> %%L', type,
                ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid)) ELSE 'false' END,
            type || CASE WHEN attcollation <> typcollation THEN ' COLLATE ' || attcollation::regcollation ELSE '' END)
        FROM pg_attribute JOIN pg_type t ON t.oid = atttypid, format_type(atttypid, atttypmod) type
        WHERE attrelid = %d AND attnum > 0 AND NOT attisdropped AND attgenerated = '' ORDER BY attnum""";

    /** The copy has the rows of all partitions and children, so the strictest of them counts. So do the parents, through which users read the rows. */
    private static final String PROTECTION = """
        WITH RECURSIVE below (oid) AS (SELECT %1$s::oid UNION SELECT inhrelid FROM pg_inherits JOIN below ON inhparent = below.oid),
        above (oid) AS (TABLE below UNION SELECT inhparent FROM pg_inherits JOIN above ON inhrelid = above.oid)
        SELECT coalesce(bool_or(relrowsecurity), false), coalesce(bool_or(relrowsecurity AND relforcerowsecurity), false),
            ARRAY(SELECT DISTINCT attname FROM pg_attribute WHERE attrelid IN (TABLE above) AND attnum > 0 AND attstattarget = 0)
        FROM pg_class WHERE oid IN (TABLE above)""";

    /**
     * Today's table may be stricter than it was at the target. The copy gets no policies, which could call what is gone. pg_statistic is never
     * encrypted, so the copy of an encrypted table has no statistics at all.
     */
    private static final String PROTECT = """
        DECLARE
            made CONSTANT regclass := %1$s; secured boolean; forced boolean; unsampled name[];
        BEGIN
            SELECT * INTO secured, forced, unsampled FROM (%2$s) today;
            EXECUTE concat('ALTER TABLE ' || made || ' ' || nullif(concat_ws(', ',
                CASE WHEN secured OR %3$s::boolean THEN 'ENABLE ROW LEVEL SECURITY' END,
                CASE WHEN forced OR %4$s::boolean THEN 'FORCE ROW LEVEL SECURITY' END,
                (SELECT string_agg(format('ALTER %%I SET STATISTICS 0', attname), ', ') FROM pg_attribute
                 WHERE attrelid = made AND attnum > 0 AND (%6$b OR attname = ANY (unsampled || %5$s::name[])))), ''));
        END""";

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
                source,
                name,
                key.stream().map(TableKey::name).allMatch(source.columns()::contains) ? key : List.of(),
                schema + "." + spelt(session, "tidemark_" + asked.name()));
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
        List<String> parts = new ArrayList<>(awaitList(
                session.rows(String.format(Locale.ROOT, COLUMNS, source.oid())).map(row -> value(row, 0))));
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

    /**
     * Returns the statement that hides the rows as the original does. It follows the rows, because the owner could not load them after it. Nobody sees
     * or analyzes the table before the commit.
     */
    String protection(PostgresConnection session) {
        QueryResult.Row then = protectionAtTarget(session);
        String today = "(SELECT c.oid FROM pg_class c WHERE relnamespace = to_regnamespace("
                + literal(ofSource(session, source, "relnamespace::regnamespace")) + ") AND relname = "
                + literal(ofSource(session, source, "relname")) + ")";
        return ScriptText.block(String.format(
                Locale.ROOT,
                PROTECT,
                literal(name),
                String.format(Locale.ROOT, PROTECTION, today),
                literal(value(then, 0)),
                literal(value(then, 1)),
                literal(value(then, 2)),
                source.isEncrypted()));
    }

    private QueryResult.Row protectionAtTarget(PostgresConnection session) {
        return await(session.query(String.format(Locale.ROOT, PROTECTION, source.oid())))
                .single();
    }

    /** Returns a sentence for the report. */
    String note(PostgresConnection session) {
        QueryResult.Row then = protectionAtTarget(session);
        String readers = value(then, 1).equals("t")
                ? "forced row security without a policy, so its owner sees the rows only after ALTER TABLE … NO FORCE ROW LEVEL SECURITY"
                : value(then, 0).equals("t")
                        ? "row security without a policy, so only its owner sees the rows"
                        : "no privileges but its owner's";
        return "the copy " + name + " has the columns, the rows and the key, and " + readers
                + ". Drop it when you are done";
    }
}
