package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;

/**
 * The transactions of a scratch server that were prepared at the target. They keep their locks, and nobody will ever finish them. Their
 * changes are not visible, so a rollback changes no row that a session can see.
 */
final class PreparedTransactions {
    private static final String ALL =
            "SELECT gid, d.oid FROM pg_prepared_xacts JOIN pg_database d ON datname = database WHERE true ";
    private static final String HERE = "AND database = current_database() ";

    /** Those that have only read or changed rows hold up no reader, and stay for the user's checks and for a copy that is kept. */
    private static final String BLOCKING = """
        AND transaction IN (
            SELECT own.transactionid FROM pg_locks own JOIN pg_locks held USING (virtualtransaction)
            WHERE own.pid IS NULL AND held.pid IS NULL AND held.locktype IN ('relation', 'object')
                AND held.mode NOT IN ('AccessShareLock', 'RowShareLock', 'RowExclusiveLock', 'SIReadLock'))""";

    /** The lock may be on a catalog, or belong to a database that was not restored. */
    private static final String NO_ENDLESS_WAIT = "SET lock_timeout = '1min'";

    private PreparedTransactions() {}

    /** Rolls back those whose locks could make a session wait, and returns their names for people. */
    static List<String> rollBackBlocking(ScratchServer server) {
        List<Long> affected = server.inAnyDatabase(session -> {
            awaitDone(session.query(NO_ENDLESS_WAIT));
            return awaitList(session.rows(ALL + BLOCKING).map(row -> Long.valueOf(value(row, 1))));
        });
        List<String> names = new ArrayList<>();
        server.databasesByOid().forEach((oid, database) -> {
            if (affected.contains(oid)) {
                server.in(database, session -> rollBack(session, ALL + HERE + BLOCKING))
                        .forEach(name -> names.add(literal(ServerEncoding.shown(name)) + " in database " + database));
            }
        });
        return names;
    }

    /** Rolls back all of the session's database. The session can write afterwards, and fails if it has to wait for a lock. */
    static void rollBackAll(PostgresConnection session) {
        var unused = rollBack(session, ALL + HERE);
    }

    private static List<String> rollBack(PostgresConnection session, String query) {
        awaitDone(session.query(NO_ENDLESS_WAIT + "; SET default_transaction_read_only = off"));
        List<String> names = awaitList(session.rows(query).map(row -> value(row, 0)));
        names.forEach(name -> awaitDone(session.query("ROLLBACK PREPARED " + literal(name))));
        return names;
    }
}
