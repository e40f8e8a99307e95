package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.pipeline.postgres.PostgresConnection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs SELECT on the tables of a scratch server, as a role that can do nothing else. The database loses its own settings by that, so read
 * them before. Use it once for a server. Blocks.
 */
public final class TableReader {
    /**
     * The rows must come in the order of their places. No query here needs a temporary file, and none may write one, because pg_tde does
     * not encrypt these.
     */
    private static final List<String> READING = List.of(
            "synchronize_seqscans=off",
            "max_parallel_workers_per_gather=0",
            "enable_indexscan=off",
            "enable_indexonlyscan=off",
            "enable_bitmapscan=off",
            "constraint_exclusion=off",
            "temp_file_limit=0");

    /**
     * To plan a SELECT, PostgreSQL runs the functions in the table's indexes and statistics, which may need the search path or the
     * privileges of production. No query here uses these objects, so this hides them. It returns the statements that show them again.
     */
    private static final String HIDE_EXPRESSIONS = """
        WITH indexes AS (
            UPDATE pg_index SET indisvalid = false WHERE indisvalid AND (indexprs IS NOT NULL OR indpred IS NOT NULL) RETURNING indexrelid),
        statistics AS (
            UPDATE pg_statistic_ext s SET stxrelid = 0 FROM pg_statistic_ext was WHERE was.oid = s.oid AND s.stxexprs IS NOT NULL
            RETURNING s.oid, was.stxrelid)
        SELECT format('UPDATE pg_index SET indisvalid = true WHERE indexrelid = %s', indexrelid) FROM indexes
        UNION ALL SELECT format('UPDATE pg_statistic_ext SET stxrelid = %s WHERE oid = %s', stxrelid, oid) FROM statistics""";

    private TableReader() {}

    /** The steps run in one transaction. If they succeed, pg_dump finds the tables as they were. */
    public static void read(ScratchServer server, String database, Consumer<PostgresConnection> steps) {
        server.asReaderIn(database, READING, reader -> {
            var unused = server.in(database, superuser -> {
                awaitDone(superuser.query("SET default_transaction_read_only = off"));
                List<String> showing =
                        awaitList(superuser.rows(HIDE_EXPRESSIONS).map(row -> ScratchServer.value(row, 0)));
                awaitDone(reader.query("BEGIN"));
                steps.accept(reader);
                awaitDone(reader.query("COMMIT"));
                return await(superuser.query("BEGIN; " + String.join("; ", showing) + "; COMMIT"));
            });
        });
    }
}
