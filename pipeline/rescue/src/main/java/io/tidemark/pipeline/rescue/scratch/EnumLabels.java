package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.Locale;

/**
 * The labels of the enums in some tables, as a scratch server has them. A script has its rows as text, and {@code ALTER TYPE … RENAME VALUE} may have
 * changed a label since. So the script gives such values their old labels, for its own transaction alone. A value keeps its OID, also in pg_upgrade.
 *
 * @param values for SQL: the type, the OID and the label of each
 */
public record EnumLabels(List<String> values) {

    /** Gives the values their present labels again. */
    public static final String BACK =
            ScriptText.block("BEGIN EXECUTE coalesce(current_setting('tidemark.labels', true), ''); END");

    private static final String USED = """
        WITH RECURSIVE used (oid) AS (
            SELECT atttypid FROM pg_attribute WHERE attrelid = ANY (%s)
            UNION SELECT part FROM used JOIN pg_type t USING (oid), unnest(ARRAY[typbasetype, typelem]
                || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid)
                || ARRAY(SELECT rngsubtype FROM pg_range WHERE t.oid IN (rngtypid, rngmultitypid))) part)
        SELECT enumtypid::regtype, oid, enumlabel FROM pg_enum WHERE enumtypid IN (TABLE used) ORDER BY oid""";

    /** Two values may have swapped their labels, so each gets a spare one first. */
    private static final String RENAME = """
        DECLARE
            form CONSTANT text := 'ALTER TYPE %%s RENAME VALUE %%L TO %%L;';
            there text; back text;
        BEGIN
            SELECT string_agg(format(form, type, enumlabel, spare), '') || string_agg(format(form, type, spare, old), ''),
                string_agg(format(form, type, old, spare), '') || string_agg(format(form, type, spare, enumlabel), '')
            INTO there, back FROM (VALUES %s) known (type, id, old), pg_enum e, concat('tidemark ', e.oid) spare
            WHERE e.oid = id::oid AND enumtypid = to_regtype(type) AND enumlabel <> old;
            EXECUTE coalesce(there, '');
            PERFORM set_config('tidemark.labels', coalesce(back, ''), true);
        END""";

    /**
     * Blocks.
     *
     * @param tables their names or OIDs
     */
    public static EnumLabels of(PostgresConnection session, List<String> tables) {
        return new EnumLabels(awaitList(session.rows(String.format(Locale.ROOT, USED, ScriptText.relations(tables)))
                .map(row ->
                        "(" + literal(value(row, 0)) + ", " + value(row, 1) + ", " + literal(value(row, 2)) + ")")));
    }

    /** Returns the statement that gives the values these labels. It needs the safe search path. */
    public String rename() {
        return values.isEmpty()
                ? "SET LOCAL tidemark.labels = '';\n"
                : ScriptText.block(String.format(Locale.ROOT, RENAME, String.join(", ", values)));
    }
}
