package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.Locale;

/** Knows where row-level security keeps even the owner of a table from loading a script. Only a superuser or a role with BYPASSRLS can then. */
public final class RowSecurity {
    private static final String FORCED =
            "SELECT oid::regclass::text FROM pg_class WHERE relrowsecurity AND relforcerowsecurity AND oid IN (%s) ORDER BY 1";

    private static final String WITH_RELATED = """
        SELECT unnest(%1$s) UNION SELECT unnest(ARRAY[conrelid, confrelid]) FROM pg_constraint
        WHERE contype = 'f' AND ARRAY[conrelid, confrelid]::regclass[] && %1$s""";

    private static final String GUARD = """
        DECLARE
            secured constant text := (SELECT string_agg(t::text, ', ') FROM (%s) loaded (t) WHERE row_security_active(t));
        BEGIN
            IF secured IS NOT NULL THEN
                RAISE insufficient_privilege USING
                    MESSAGE = format('row-level security applies to role %%s on %%s; no rows were changed', current_user, secured),
                    HINT = 'Run the script as a superuser, or as a role that has BYPASSRLS and the rights of the owner.';
            END IF;
        END""";

    private RowSecurity() {}

    /**
     * Returns those of the tables whose policies apply to their owner, with names for people. Blocks.
     *
     * @param tables their names or OIDs
     */
    static List<String> forced(PostgresConnection session, List<String> tables) {
        return among(session, "SELECT unnest(" + ScriptText.relations(tables) + ")");
    }

    /** Does the same for a script that checks foreign keys itself, and so also reads the tables at their other ends. */
    public static List<String> forcedWithRelated(PostgresConnection session, List<String> tables) {
        return among(session, String.format(Locale.ROOT, WITH_RELATED, ScriptText.relations(tables)));
    }

    private static List<String> among(PostgresConnection session, String tables) {
        return awaitList(session.rows(String.format(Locale.ROOT, FORCED, tables))).stream()
                .map(row -> StoredNames.shown(session, ScratchServer.value(row, 0)))
                .toList();
    }

    /**
     * Returns a statement that fails if a policy applies to the role that loads the script.
     *
     * @param tables a query with one column of type regclass
     */
    public static String guard(String tables) {
        return ScriptText.block(String.format(Locale.ROOT, GUARD, tables));
    }
}
