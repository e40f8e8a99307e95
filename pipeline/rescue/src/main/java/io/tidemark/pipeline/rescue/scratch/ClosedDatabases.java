package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import java.util.List;

/** The databases of a scratch server that have {@code ALLOW_CONNECTIONS false}. They accept sessions until this is closed. Blocks. */
public record ClosedDatabases(ScratchServer server, List<String> oids) implements AutoCloseable {
    private static final String CLOSED =
            "SELECT oid FROM pg_database WHERE NOT datallowconn AND datconnlimit <> -2 AND datname <> 'template0'";

    public static ClosedDatabases open(ScratchServer server) {
        ClosedDatabases closed = new ClosedDatabases(
                server,
                server.inAnyDatabase(
                        session -> awaitList(session.rows(CLOSED).map(row -> ScratchServer.value(row, 0)))));
        closed.allow("true");
        return closed;
    }

    /** ALTER DATABASE would need the names, whose encodings are not known. */
    private void allow(String value) {
        if (!oids.isEmpty()) {
            var unused = server.inAnyDatabase(session -> {
                awaitDone(session.query("BEGIN READ WRITE; UPDATE pg_database SET datallowconn = " + value
                        + " WHERE oid IN (" + String.join(", ", oids) + "); COMMIT"));
                return session;
            });
        }
    }

    @Override
    public void close() {
        allow("false");
    }
}
