package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The large objects that the rows of some tables refer to. pg_dump leaves them out when it writes single tables. Blocks.
 *
 * @param oids in ascending order
 * @param unsearched columns that may refer to further ones from within a composite type
 */
public record LargeObjects(List<Long> oids, List<String> unsearched) {
    private static final int PIECE_BYTES = 1 << 19;
    /** Leaves out the bounds of an array, as in {@code [0:1]={7,8}}. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]++(?![:\\]])");

    /** Finds the columns of type oid, and of domains, arrays and composite types that contain it. */
    private static final String COLUMNS = """
        WITH RECURSIVE parts(relation, name, type, is_composite) AS (
            SELECT attrelid, attname, atttypid, false FROM pg_attribute WHERE attrelid = ANY (%1$s) AND attnum > 0 AND NOT attisdropped
            UNION SELECT relation, name, inner_type, is_composite OR typrelid <> 0 FROM parts JOIN pg_type t ON t.oid = type, LATERAL (
                SELECT typbasetype UNION SELECT typelem
                UNION SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0) AS within (inner_type))
        SELECT DISTINCT relation::regclass, quote_ident(name), is_composite OR attgenerated <> '', array_position(%1$s, relation::regclass)
        FROM parts JOIN pg_attribute ON (attrelid, attname) = (relation, name) WHERE type = 'oid'::regtype ORDER BY 1, 2""";

    /** The owner comes last, because the role that loads the script may have no right to the object afterwards. */
    private static final String RIGHTS = """
        SELECT concat(
            (SELECT format('COMMENT ON LARGE OBJECT %%s IS ''%%s''; ', m.oid, replace(description, '''', '''''')) FROM pg_description
             WHERE (objoid, classoid, objsubid) = (m.oid, 'pg_largeobject'::regclass, 0)),
            (SELECT string_agg(format('GRANT %%s ON LARGE OBJECT %%s TO %%s%%s; ', privilege_type, m.oid,
                CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, CASE WHEN is_grantable THEN ' WITH GRANT OPTION' END), '')
             FROM aclexplode(lomacl) WHERE grantee <> lomowner),
            format('ALTER LARGE OBJECT %%s OWNER TO %%s', m.oid, lomowner::regrole))
        FROM pg_largeobject_metadata m WHERE oid = %d""";

    private static final String BEGIN = """
        SELECT NOT EXISTS (SELECT FROM pg_largeobject_metadata WHERE oid = %1$d) AS tidemark_lost \\gset
        \\if :tidemark_lost
        SELECT pg_temp.tidemark_new_object(%1$d) AS tidemark_unused \\gset
        """;

    private static final String OWN = """
        BEGIN EXECUTE %2$s;
        EXCEPTION WHEN insufficient_privilege OR undefined_object THEN
            RAISE WARNING 'large object %1$d is back, but without its owner, rights and comment: %%', SQLERRM;
        END""";

    private static final String DIGEST = "(SELECT sha256(string_agg(sha256(lo_get(%d, i * " + PIECE_BYTES + "::bigint, "
            + PIECE_BYTES + ")), '' ORDER BY i)) FROM generate_series(0, %d) i)";

    private static final String COMPARE = """
        BEGIN
            IF %2$s <> '%3$s' THEN
                RAISE WARNING 'large object %1$d exists with other content than at the target, and is left as it is';
            END IF;
        EXCEPTION WHEN insufficient_privilege THEN RAISE WARNING 'large object %1$d exists, and cannot be compared: %%', SQLERRM;
        END""";

    /**
     * @param tables those with rows of their own, quoted for SQL
     * @param server gets a file with the numbers from one column
     */
    public static LargeObjects of(PostgresConnection session, List<String> tables, ScratchServer server)
            throws IOException {
        return of(session, tables, server, ChosenRows.ALL);
    }

    /** Does the same for some of the rows. */
    static LargeObjects of(PostgresConnection session, List<String> tables, ScratchServer server, ChosenRows rows)
            throws IOException {
        List<QueryResult.Row> columns =
                awaitList(session.rows(String.format(Locale.ROOT, COLUMNS, ScriptText.relations(tables))));
        long[] all = columns.isEmpty()
                ? new long[0]
                : awaitList(session.rows("SELECT oid FROM pg_largeobject_metadata ORDER BY oid")
                                .map(row -> Long.valueOf(value(row, 0))))
                        .stream()
                        .mapToLong(Long::longValue)
                        .toArray();
        if (all.length == 0) {
            return new LargeObjects(List.of(), List.of());
        }
        BitSet used = new BitSet();
        Path numbers = server.place().root().resolve("oids");
        for (QueryResult.Row column : columns) {
            if (value(column, 2).equals("f")) {
                awaitDone(session.query(
                        "COPY " + value(column, 0) + " (" + value(column, 1) + ")" + server.copyTo(numbers)));
                mark(numbers, rows.inOrder(tables.get(Integer.parseInt(value(column, 3)) - 1)), all, used);
            }
        }
        return new LargeObjects(
                used.stream().mapToObj(index -> all[index]).toList(),
                columns.stream()
                        .filter(column -> value(column, 2).equals("t"))
                        .map(column -> "large objects that column " + value(column, 0) + "." + value(column, 1)
                                + " may refer to")
                        .toList());
    }

    private static void mark(Path numbers, BooleanSupplier isChosen, long[] all, BitSet used) throws IOException {
        try (BufferedReader lines = Files.newBufferedReader(numbers, StandardCharsets.US_ASCII)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                for (Matcher number = NUMBER.matcher(isChosen.getAsBoolean() ? line : ""); number.find(); ) {
                    int index = Arrays.binarySearch(all, Long.parseLong(number.group()));
                    if (index >= 0) {
                        used.set(index);
                    }
                }
            }
        }
        Files.delete(numbers);
    }

    /** Writes statements that make each object that does not exist. One that exists may hold later work, and is only compared. */
    void write(PostgresConnection session, OutputStream out) throws IOException {
        for (long oid : oids) {
            out.write(session.encoding().encode(String.format(Locale.ROOT, BEGIN, oid)));
            long piece = 0;
            while (writePiece(session, oid, piece * PIECE_BYTES, out)) {
                piece++;
            }
            String digest = String.format(Locale.ROOT, DIGEST, oid, piece);
            QueryResult.Row facts = await(
                            session.query("SELECT (" + String.format(Locale.ROOT, RIGHTS, oid) + "), " + digest))
                    .single();
            out.write(session.encoding()
                    .encode(ScriptText.block(String.format(Locale.ROOT, OWN, oid, literal(value(facts, 0))))
                            + "\\else\n"
                            + ScriptText.block(String.format(Locale.ROOT, COMPARE, oid, digest, value(facts, 1)))
                            + "\\endif\n"));
        }
    }

    /** Returns whether the piece is full, so that another may follow. */
    private static boolean writePiece(PostgresConnection session, long oid, long offset, OutputStream out)
            throws IOException {
        String hex = value(
                await(session.query("SELECT lo_get(" + oid + ", " + offset + ", " + PIECE_BYTES + ")"))
                        .single(),
                0);
        out.write(("SELECT lo_put(" + oid + ", " + offset + ", '" + hex + "') AS tidemark_unused \\gset\n")
                .getBytes(StandardCharsets.US_ASCII));
        return hex.length() == "\\x".length() + 2 * PIECE_BYTES;
    }
}
