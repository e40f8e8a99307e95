package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/** Checks a restored server with amcheck, on every table and B-tree index, and looks for wrong page checksums. */
public final class IntegrityCheck {
    private IntegrityCheck() {}

    /**
     * Fails if anything is damaged. The server must accept writes, and have the extension amcheck, which the ledger creates.
     */
    public static void check(Connection session) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute("""
                    SELECT bt_index_parent_check(i.indexrelid, heapallindexed => true, rootdescend => true)
                    FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_am a ON a.oid = c.relam
                    WHERE a.amname = 'btree' AND c.relpersistence = 'p' AND i.indisready AND i.indisvalid
                    """);
        }
        assertThat(Cluster.texts(session, """
                        SELECT c.relname || ' block ' || h.blkno || ': ' || h.msg
                        FROM pg_class c JOIN pg_am a ON a.oid = c.relam, LATERAL verify_heapam(c.oid) h
                        WHERE c.relkind IN ('r', 't', 'm') AND a.amname = 'heap' AND c.relpersistence = 'p'
                        """)).as("what verify_heapam finds").isEmpty();
        assertThat(Cluster.texts(session, "SELECT coalesce(sum(checksum_failures), 0)::text FROM pg_stat_database"))
                .as("pages with a wrong checksum")
                .containsExactly("0");
    }
}
