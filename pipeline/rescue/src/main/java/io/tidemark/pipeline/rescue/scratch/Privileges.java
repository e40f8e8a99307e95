package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The owners and the privileges of relations that a script makes. pg_dump's statements assume that a new relation has none, but {@code ALTER DEFAULT
 * PRIVILEGES} may give it some.
 *
 * @param expected what {@link #DESCRIPTION} gives on the scratch server, by the name of each relation
 */
record Privileges(Map<String, String> expected) {

    /** An expression for the row {@code c} of {@code pg_class}. GRANT ALL has included MAINTAIN since PostgreSQL 17, so that is left out. */
    private static final String DESCRIPTION = """
        concat('owner ', c.relowner::regrole, (
            SELECT string_agg(DISTINCT concat(', ', privilege_type, of_column, ' to ', coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'),
                CASE WHEN is_grantable THEN ' with grant option' END) COLLATE "C", '')
            FROM (
                SELECT '', coalesce(c.relacl, acldefault(CASE c.relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", c.relowner))
                UNION ALL SELECT format(' (%I)', attname), attacl FROM pg_attribute WHERE attrelid = c.oid AND NOT attisdropped AND attacl <> '{}'
            ) lists (of_column, list), aclexplode(nullif(list, '{}')) WHERE privilege_type <> 'MAINTAIN'))""";

    /** Defines the function that {@link #around} calls. */
    static final String REQUIRE = """
        CREATE FUNCTION pg_temp.tidemark_require_privileges(relation regclass, expected text) RETURNS void LANGUAGE plpgsql AS $$
        DECLARE
            found constant text := (SELECT @PRIVILEGES@ FROM pg_class c WHERE oid = relation);
        BEGIN
            IF found <> expected THEN
                RAISE SQLSTATE 'TM002' USING MESSAGE = format('%s would get other privileges than it had; nothing was changed', relation),
                    DETAIL = format('It had: %s. It would get: %s.', expected, found);
            END IF;
        END $$;
        """.replace("@PRIVILEGES@", DESCRIPTION);

    private static final String WITH_SEQUENCES = """
         FROM pg_class c WHERE oid = ANY (%1$s) OR relkind = 'S' AND oid IN (
            SELECT objid FROM pg_depend WHERE classid = c.tableoid AND refclassid = classid AND deptype IN ('a', 'i') AND refobjid = ANY (%1$s))""";

    /** Reads those of some relations, and of the sequences that they own. Blocks. */
    static Privileges of(PostgresConnection session, List<String> relations) {
        Map<String, String> expected = new TreeMap<>();
        awaitList(session.rows("SELECT oid::regclass, " + DESCRIPTION + " "
                        + String.format(Locale.ROOT, WITH_SEQUENCES, ScriptText.relations(relations))))
                .forEach(row -> expected.put(value(row, 0), value(row, 1)));
        return new Privileges(expected);
    }

    /** Returns a statement that leaves some new relations to their owners alone. */
    static String clear(Collection<String> relations) {
        return ScriptText.block(
                "BEGIN PERFORM pg_temp.tidemark_revoke('TABLE ' || oid::regclass, relacl, relowner) FROM pg_class WHERE oid = ANY ("
                        + ScriptText.relations(List.copyOf(relations)) + "); END");
    }

    /** Returns the statements of pg_dump that grant the privileges, with what must come before and after them. */
    String around(String grants) {
        return clear(expected.keySet())
                + grants
                + ScriptText.block(expected.entrySet().stream()
                        .map(one -> "PERFORM pg_temp.tidemark_require_privileges(" + literal(one.getKey()) + ", "
                                + literal(one.getValue()) + ");\n")
                        .collect(Collectors.joining("", "BEGIN\n", "END")));
    }
}
