package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitBatches;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.search.names.WantedName;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

/** The condition of {@code --where}. It runs on a scratch server, read-only, as the role of {@link TableReader}. */
public record RowCondition(String text) {
    private static final int ROWS_AT_ONCE = 1024;

    /** A syntax error, an unknown name, a wrong value, an attempt to write, and an error that a function has raised. */
    private static final List<String> FAULTS_OF_THE_CONDITION = List.of("42", "22", "25", "0A", "21", "P0");

    /**
     * Returns the name by which the user calls a table, and the statements that give a session the settings that the table's owner has in
     * production. A partition is called like the table that the user has named.
     */
    private static final String CONTEXT = """
        WITH RECURSIVE above (oid, depth) AS (
            SELECT %1$s::regclass::oid, 0 UNION ALL SELECT inhparent, depth + 1 FROM pg_inherits JOIN above ON inhrelid = above.oid)
        SELECT (SELECT quote_ident(relname) FROM above JOIN pg_class USING (oid) ORDER BY relname = ANY (%2$s) DESC, depth DESC LIMIT 1),
            format('SELECT pg_catalog.set_config(%%L, %%L, true)', 'search_path', %3$s) || (
                SELECT string_agg(format(', pg_catalog.set_config(%%L, %%L, true)', s.name, coalesce(
                    (SELECT substr(own, length(s.name) + 2) FROM pg_db_role_setting, unnest(setconfig) own
                     WHERE starts_with(own, s.name || '=') AND setrole IN (0, c.relowner)
                         AND setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                     ORDER BY setrole DESC, setdatabase DESC LIMIT 1),
                    (SELECT f.setting FROM pg_file_settings f WHERE lower(f.name) = lower(s.name) ORDER BY seqno DESC LIMIT 1),
                    boot_val)), '')
                FROM pg_settings s WHERE s.name IN ('TimeZone', 'DateStyle'))
        FROM pg_class c WHERE oid = %1$s::regclass""";

    /** The session keeps a lock on each table that the condition has read. */
    private static final String UNLOGGED = """
        SELECT DISTINCT c.oid::regclass FROM pg_locks JOIN pg_class c ON c.oid = relation
        WHERE pid = pg_backend_pid() AND relpersistence = 'u' AND relkind = 'r'""";

    public RowCondition {
        if (text.isBlank()) {
            throw new UsageError("--where is empty", "give a condition as in SQL: --where 'customer_id = 42'");
        }
    }

    /**
     * Prepares the condition for one table. Call this before {@link TableReader#read}, which removes the database's settings. Blocks.
     *
     * @param session of the superuser
     * @param table one that has rows of its own, with its schema and quoted for SQL
     * @param named the tables that the user has named
     */
    public OfTable on(PostgresConnection session, String table, List<WantedName> named) {
        String names = named.stream()
                .flatMap(name -> StoredNames.spellings(session, String.valueOf(name.name())).stream())
                .map(SqlText::literal)
                .collect(Collectors.joining(", ", "ARRAY[", "]::name[]"));
        QueryResult.Row row = await(session.query(
                        String.format(Locale.ROOT, CONTEXT, literal(table), names, SearchPath.ofRole("c.relowner"))))
                .single();
        return new OfTable(text, table, value(row, 0), value(row, 1));
    }

    /** The condition on one table. */
    public record OfTable(String text, String table, String alias, String settings) {

        /**
         * Passes on the {@code ctid} of each row that matches. The session keeps its settings. Blocks.
         *
         * @param reader a session of {@link TableReader}
         * @param among our own condition, which limits the rows that are tested; {@code true} for all
         * @throws UsageError if the server refuses the condition
         */
        public void eachMatch(PostgresConnection reader, String among, Consumer<String> action) {
            each(reader, "ctid", "ctid, * FROM ONLY " + table + " WHERE " + among, row -> action.accept(value(row, 0)));
        }

        /** Does the same for all rows, and adds the number of each in the table's physical order, from 1. */
        void eachNumberedMatch(PostgresConnection reader, ObjLongConsumer<String> action) {
            each(
                    reader,
                    "ctid, tidemark_number",
                    "ctid, pg_catalog.row_number() OVER (ROWS UNBOUNDED PRECEDING) AS tidemark_number, * FROM ONLY "
                            + table,
                    row -> action.accept(value(row, 0), Long.parseLong(value(row, 1))));
        }

        private void each(PostgresConnection reader, String columns, String rows, Consumer<QueryResult.Row> action) {
            // A cursor takes only one statement, so the condition cannot end the query and begin another.
            // IS TRUE keeps a subquery from becoming a join, which would change the order of the rows.
            String query = literal("SELECT " + columns + " FROM (SELECT " + rows + " OFFSET 0) " + alias + " WHERE (")
                    + " OPERATOR(pg_catalog.||) pg_catalog.convert_from('\\x"
                    + HexFormat.of().formatHex((text + "\n) IS TRUE").getBytes(StandardCharsets.UTF_8)) + "', 'UTF8')";
            try {
                awaitDone(reader.query(
                        "SAVEPOINT condition; SET LOCAL transaction_read_only = on; SET LOCAL enable_indexscan = on; "
                                + settings + "; "
                                + ScriptText.block(
                                        "DECLARE found_rows pg_catalog.refcursor := 'matches'; BEGIN OPEN found_rows NO SCROLL FOR EXECUTE "
                                                + query + "; END")));
                awaitBatches(
                        reader.rows("FETCH ALL matches"),
                        ROWS_AT_ONCE,
                        () -> Duration.ofSeconds(1),
                        some -> some.forEach(action));
            } catch (PostgresFailed failure) {
                throw failure.sqlState()
                                .filter(state ->
                                        FAULTS_OF_THE_CONDITION.stream().anyMatch(state::startsWith))
                                .isEmpty()
                        ? failure
                        : new UsageError(
                                "--where has failed on " + ServerEncoding.shown(table) + ": "
                                        + String.valueOf(failure.getMessage()).replaceFirst("(?s)^.*?: ERROR: ", ""),
                                "write one condition that only reads, without the word WHERE: --where 'customer_id = 42'. It must fit each table; --table chooses them",
                                failure);
            }
            awaitDone(reader.query("SET LOCAL search_path = pg_catalog"));
            List<String> empty = awaitList(reader.rows(UNLOGGED).map(row -> value(row, 0)));
            if (!empty.isEmpty()) {
                throw new UsageError(
                        "--where reads " + ServerEncoding.shown(String.join(", ", empty))
                                + ", and no backup has the rows of an unlogged table",
                        "put the values into the condition: --where 'customer_id IN (42, 43)'");
            }
            awaitDone(reader.query("ROLLBACK TO condition; RELEASE condition"));
        }
    }
}
