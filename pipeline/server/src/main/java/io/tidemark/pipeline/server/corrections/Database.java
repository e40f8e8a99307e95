package io.tidemark.pipeline.server.corrections;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;

/** @param name its bytes, as {@link ServerEncoding#SQL_ASCII} decodes them */
record Database(long oid, String name, boolean allowsConnections) {
    /** A limit of -2 marks an invalid database. Nobody changes template0. */
    private static final String ALL =
            "SELECT oid, datname, datallowconn FROM pg_database WHERE oid <> 4 AND datconnlimit <> -2 ORDER BY 1";

    /** Returns the databases that may need a correction. Blocks. */
    static List<Database> all(Corrections.Sessions sessions) {
        List<Database> all = new ArrayList<>();
        var unused = sessions.in(
                null,
                session -> await(session.query(ALL))
                        .rows()
                        .forEach(row -> all.add(new Database(
                                Long.parseLong(requireNonNull(row.text(0))),
                                ServerEncoding.SQL_ASCII.decode(requireNonNull(row.bytes("datname"))),
                                "t".equals(row.text(2))))));
        return all;
    }
}
