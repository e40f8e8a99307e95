package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SqlText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A sequence that numbers the rows of extracted tables, as it was at the target. pg_dump would set it to that state, although
 * production has handed out more numbers since.
 *
 * @param name with its schema, quoted for SQL
 * @param lookup an SQL expression for its name where the file is loaded. A table that was created again may have it under another name
 * @param isCalled whether {@code last} was handed out
 */
public record SourceSequence(String name, String lookup, long increment, long last, boolean isCalled) {
    /** Finds the sequences that the tables or their partitioned parents own, or call in the default of a column or of its domain. */
    private static final String USED = """
        WITH asked AS (SELECT unnest(%s)::oid AS oid),
        tables AS (SELECT oid FROM asked UNION SELECT pg_partition_ancestors(oid)::oid FROM asked),
        owned AS (
            SELECT objid, attrelid, attname FROM pg_depend JOIN pg_attribute ON (attrelid, attnum) = (refobjid, refobjsubid)
            WHERE classid = 'pg_class'::regclass AND refclassid = classid AND deptype IN ('a', 'i') AND refobjid IN (TABLE tables)),
        called AS (
            SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND (
                classid = 'pg_attrdef'::regclass AND objid IN (SELECT oid FROM pg_attrdef WHERE adrelid IN (TABLE tables))
                OR classid = 'pg_type'::regclass AND objid IN (SELECT atttypid FROM pg_attribute WHERE attrelid IN (TABLE tables))))
        SELECT nspname, relname, seqincrement, CASE WHEN attrelid IN (TABLE asked) THEN attrelid::regclass END, attname
        FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid JOIN pg_namespace n ON n.oid = relnamespace
        LEFT JOIN owned ON objid = seqrelid
        WHERE objid IS NOT NULL OR seqrelid IN (TABLE called) ORDER BY seqrelid""";

    /**
     * Other sessions may take numbers between the reading and a setval, which would then go back. So a short way is gone with
     * nextval. A sequence that cycles has no "behind" once it is in use.
     */
    private static final String FORWARD = """
        DECLARE
            seq regclass; step numeric; cycles boolean; used boolean; gap numeric;
            target CONSTANT numeric := %2$d; target_used CONSTANT boolean := %3$b;
        BEGIN
            seq := to_regclass(%1$s);
            SELECT seqincrement, seqcycle INTO step, cycles FROM pg_sequence WHERE seqrelid = seq;
            IF NOT FOUND OR sign(step) <> %4$d THEN RETURN; END IF;
            EXECUTE 'SELECT is_called, $1 - last_value FROM ' || seq::text INTO used, gap USING target;
            gap := gap / step + target_used::integer - used::integer;
            IF gap <= 0 OR cycles AND used THEN
                RETURN;
            ELSIF gap > 100000 OR NOT used AND gap <> ceil(gap) THEN
                PERFORM setval(seq, target::bigint, target_used);
            ELSE
                PERFORM nextval(seq) FROM generate_series(1, ceil(gap));
            END IF;
        EXCEPTION WHEN insufficient_privilege THEN
            RAISE WARNING 'a sequence may be behind the loaded rows: %%', SQLERRM;
        END""";

    /** @param tables with their schemas, quoted for SQL */
    public static List<SourceSequence> of(PostgresConnection session, List<String> tables) {
        List<SourceSequence> found = new ArrayList<>();
        for (QueryResult.Row row :
                awaitList(session.rows(String.format(Locale.ROOT, USED, ScriptText.relations(tables))))) {
            String name = SqlText.quoted(value(row, 0)) + "." + SqlText.quoted(value(row, 1));
            String lookup = row.text(3) == null
                    ? literal(name)
                    : "coalesce(pg_get_serial_sequence(" + literal(value(row, 3)) + ", " + literal(value(row, 4))
                            + "), " + literal(name) + ")";
            QueryResult.Row state = await(session.query("SELECT last_value, is_called FROM " + name))
                    .single();
            found.add(new SourceSequence(
                    name,
                    lookup,
                    Long.parseLong(value(row, 2)),
                    Long.parseLong(value(state, 0)),
                    value(state, 1).equals("t")));
        }
        return found;
    }

    /** Returns a statement for the script, which needs its safe search path. */
    public String forward() {
        return "-- Moves a sequence forward if it is behind its value at the target, and never back.\n"
                + ScriptText.block(String.format(Locale.ROOT, FORWARD, lookup, last, isCalled, Long.signum(increment)));
    }
}
