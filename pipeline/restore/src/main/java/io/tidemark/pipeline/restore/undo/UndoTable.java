package io.tidemark.pipeline.restore.undo;

import static io.tidemark.pipeline.control.Await.awaitList;
import static io.tidemark.pipeline.restore.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.restore.undo.LoggedTransaction.Pages;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A table in which a transaction may have changed rows, as one scratch server has it.
 *
 * @param name with its schema, quoted for SQL
 * @param kind as in {@code pg_class.relkind}
 * @param file changes when the table is rewritten or truncated
 * @param columns their names, quoted for SQL; without virtual ones, which have no value of their own
 * @param definition the columns with their types
 * @param key the columns of the primary key or of another one that cannot be null; empty if there is none
 */
record UndoTable(
        long oid,
        String name,
        String kind,
        String file,
        boolean isEncrypted,
        List<String> columns,
        String definition,
        List<KeyColumn> key,
        Pages pages) {
    private static final long FIRST_OF_USERS = 16_384;

    /** Statistics are no rows of the user, and nothing depends on them. */
    private static final String TABLES = """
            SELECT c.oid, c.oid::regclass::text, c.relkind, pg_relation_filenode(c.oid), coalesce(a.amname LIKE 'tde_heap%%', false), f.first, f.last,
                ARRAY(SELECT encode(convert_to(quote_ident(attname), 'UTF8'), 'hex') FROM pg_attribute
                    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated <> 'v' ORDER BY attnum),
                (SELECT coalesce(string_agg(quote_ident(attname) || ' ' || format_type(atttypid, atttypmod), ', ' ORDER BY attnum), '')
                    FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped AND attgenerated <> 'v')
            FROM (%s) f JOIN pg_class c USING (oid) LEFT JOIN pg_am a ON a.oid = c.relam
            WHERE c.relkind IN ('r', 'm') AND c.relpersistence = 'p'
                AND c.oid NOT IN ('pg_statistic'::regclass, 'pg_statistic_ext_data'::regclass)
            ORDER BY c.oid""";

    /** A type of an extension has its operator in another schema. */
    private static final String KEY = """
            WITH chosen AS (
                SELECT * FROM pg_index i WHERE indrelid = %d AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
                    AND (SELECT amname FROM pg_class c JOIN pg_am a ON a.oid = c.relam WHERE c.oid = indexrelid) = 'btree'
                    AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])
                        AND (NOT attnotnull OR attgenerated = 'v'))
                ORDER BY indisprimary DESC, indexrelid LIMIT 1)
            SELECT quote_ident(attname), format('OPERATOR(%%s.%%s)', oprnamespace::regnamespace, oprname)
            FROM chosen, generate_series(0, indnkeyatts - 1) k, pg_attribute, pg_opclass, pg_amop, pg_operator o
            WHERE attrelid = indrelid AND attnum = indkey[k] AND pg_opclass.oid = indclass[k] AND amopfamily = opcfamily
                AND amoplefttype = opcintype AND amoprighttype = opcintype AND amopstrategy = 3 AND o.oid = amopopr
            ORDER BY k""";

    /** @param equality the operator that the key's index uses */
    record KeyColumn(String name, String equality) {}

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
                        value(row, 3),
                        value(row, 4).equals("t"),
                        Pattern.compile("[0-9a-f]+")
                                .matcher(value(row, 7))
                                .results()
                                .map(hex -> new String(HexFormat.of().parseHex(hex.group()), StandardCharsets.UTF_8))
                                .toList(),
                        value(row, 8),
                        List.of(),
                        new Pages(Long.parseLong(value(row, 5)), Long.parseLong(value(row, 6))))));
    }

    UndoTable withKey(PostgresConnection session) {
        List<KeyColumn> found = awaitList(session.rows(String.format(Locale.ROOT, KEY, oid))
                .map(row -> new KeyColumn(value(row, 0), value(row, 1))));
        return new UndoTable(oid, name, kind, file, isEncrypted, columns, definition, found, pages);
    }

    /** Returns whether a script can change its rows. */
    boolean isOfUser() {
        return oid >= FIRST_OF_USERS && kind.equals("r");
    }

    boolean hasSameDefinition(UndoTable other) {
        return name.equals(other.name) && file.equals(other.file) && definition.equals(other.definition);
    }

    /** Returns an expression for a whole row as text. A catalog may have columns that cannot be printed, and is only counted. */
    String line() {
        return isOfUser() ? asText(columns) : "''";
    }

    /** Returns the same for what tells a row from the others. */
    String identity() {
        return key.isEmpty() ? line() : asText(key.stream().map(KeyColumn::name).toList());
    }

    private static String asText(List<String> columns) {
        return columns.stream().map("t."::concat).collect(Collectors.joining(", ", "ROW(", ")::text"));
    }

    /** Returns the end of a query for the rows in the pages that the transaction has changed. */
    String inPages() {
        return " FROM ONLY " + name + " t WHERE t.ctid >= '(" + pages.first() + ",0)' AND t.ctid < '("
                + (pages.last() + 1) + ",0)'";
    }
}
