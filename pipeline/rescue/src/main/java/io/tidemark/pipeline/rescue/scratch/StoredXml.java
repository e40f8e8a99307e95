package io.tidemark.pipeline.rescue.scratch;

import static io.tidemark.pipeline.base.control.Await.await;

/**
 * Lets a scratch server print xml values byte for byte. PostgreSQL's {@code xml_out} rewrites or drops the declaration, and drops one line feed at the
 * beginning. Source: PostgreSQL 15 to 19, {@code xml_out_internal} (xml.c).
 */
public final class StoredXml {
    /** An xml value is stored like a text. A domain has its own copy of the output function. Arrays and composite types call that of their parts. */
    private static final String AS_TEXT =
            "BEGIN READ WRITE; UPDATE pg_type SET typoutput = 'textout'::regproc WHERE typoutput = 'xml_out'::regproc; COMMIT";

    private StoredXml() {}

    /**
     * From now on, all sessions of the database print xml as it is stored. Production does not, so compute before this what it must compare with its
     * own output. Blocks.
     */
    public static void printUnchanged(ScratchServer server, String database) {
        var unused = server.in(database, session -> {
            // A prepared transaction may have locked the row of a domain.
            PreparedTransactions.rollBackAll(session);
            return await(session.query(AS_TEXT));
        });
    }
}
