package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.ExtensionStorage;
import io.tidemark.pipeline.rescue.scratch.RowProof;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.restore.holes.RowsOutOfReach;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds changes of rows that an undo would miss. An undo compares the versions of rows in heap pages. An extension may keep rows in tables
 * of its own, or with an access method of its own. One use. Blocks.
 */
final class UnseenChanges {
    private static final String WITH_OTHER_METHOD = """
        SELECT c.oid, c.oid::regclass FROM pg_class c JOIN pg_am a ON a.oid = relam
        WHERE relkind = 'r' AND relpersistence = 'p' AND amhandler <> 'heap_tableam_handler'::regproc AND amname NOT LIKE 'tde_heap%'""";

    private final String database;
    private final List<String> named;

    /** The name of the extension, by the OID of each table in which it keeps rows. */
    private final Map<Long, String> storage;

    /** The names of the tables with another access method, by their OIDs. */
    private final Map<Long, String> withOtherMethod;

    private final Map<String, String> digests = new HashMap<>();

    /**
     * @param session on the server that has replayed the commit
     * @param named the tables to which the user has limited the undo, quoted for SQL; empty for all
     */
    UnseenChanges(PostgresConnection session, String database, List<String> named) {
        this.database = database;
        this.named = named;
        this.storage = byOid(session, ExtensionStorage.TABLES);
        this.withOtherMethod = byOid(
                session,
                named.isEmpty()
                        ? WITH_OTHER_METHOD
                        : named.stream()
                                .map(SqlText::literal)
                                .collect(Collectors.joining(
                                        ", ", WITH_OTHER_METHOD + " AND c.oid = ANY (ARRAY[", "]::regclass[])")));
    }

    private static Map<Long, String> byOid(PostgresConnection session, String query) {
        return awaitList(session.rows(query)).stream()
                .collect(Collectors.toMap(
                        row -> Long.valueOf(value(row, 0)), row -> value(row, 1), (one, other) -> one));
    }

    /** Returns whether the versions of a table's rows can be read from its pages. */
    boolean isHeap(UndoTable table) {
        return !withOtherMethod.containsKey(table.oid());
    }

    /**
     * Prepares the check of one server. Returns the rest of it, for the session that reads the rows. That changes its search path.
     *
     * @param touched the tables that the transaction has changed, and that the undo leaves out; null if they are not all known
     */
    Consumer<PostgresConnection> check(ScratchServer server, @Nullable List<UndoTable> touched) {
        // Counting reads whole tables, so it is done only if the transaction may have written to an extension's
        // storage.
        boolean isInStorage = touched == null
                ? !storage.isEmpty()
                : touched.stream().anyMatch(table -> storage.containsKey(table.oid()));
        List<String> counted = isInStorage ? named : List.of();
        if (counted.isEmpty() && withOtherMethod.isEmpty()) {
            return reader -> {};
        }
        List<String> read = server.in(
                database,
                session -> awaitList(session.rows(WITH_OTHER_METHOD)).stream()
                        .filter(row -> withOtherMethod.containsKey(Long.valueOf(value(row, 0))))
                        .map(row -> value(row, 1))
                        .toList());
        RowProof proof = server.in(database, session -> {
            server.requireFilesOf(session, read);
            return new RowProof(session, database, counted);
        });
        return reader -> {
            awaitDone(reader.query(ScriptFrame.SETTINGS));
            read.forEach(table -> compare(reader, table));
            proof.require(reader);
        };
    }

    /** The two servers differ only by the commit, so any difference in a table is the work of the transaction. */
    private void compare(PostgresConnection reader, String table) {
        String digest = value(
                await(reader.query("SELECT concat(count(*), ' ', sum(hashtextextended(ROW(t.*)::text, 0))) FROM ONLY "
                                + table + " t"))
                        .single(),
                0);
        String other = digests.put(table, digest);
        if (other != null && !other.equals(digest)) {
            throw refused("it has changed " + table + ", whose access method is not PostgreSQL's heap");
        }
    }

    /** Fails if the transaction has changed the storage of an extension, unless the user has named the tables. */
    void requireNoStorageAmong(List<UndoTable> changed) {
        for (UndoTable table : changed) {
            if (named.isEmpty() && storage.containsKey(table.oid())) {
                throw refused("it has changed " + table.name() + ", in which extension " + storage.get(table.oid())
                        + " keeps rows in its own way");
            }
        }
    }

    private RowsOutOfReach refused(String why) {
        return new RowsOutOfReach(
                database, "the transaction cannot be undone for certain: " + ServerEncoding.shown(why));
    }
}
