package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A table was dropped by mistake. Between the backup and the drop, the server was configured for more connections and locks,
 * and a restored server needs these settings too.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RestoreBeforeTransactionTest {
    private static final String ORDERS = "SELECT count(*) FROM orders";

    private final Cluster cluster;
    private String drop = "";
    private String afterwards = "";

    RestoreBeforeTransactionTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void dropATable() throws SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("max_connections", "20"), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE orders AS SELECT generate_series(1, 1000) AS id");
        }
        cluster.backup(server);
        server.stop();
        server.configure(Map.of("max_connections", "60", "max_locks_per_transaction", "100"));
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "BEGIN");
            Cluster.execute(session, "DROP TABLE orders");
            drop = Cluster.text(session, "SELECT pg_current_xact_id()");
            Cluster.execute(session, "COMMIT");
            afterwards = Cluster.text(session, "SELECT clock_timestamp()");
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void droppedTable_isRestored_ifItsDropIsExcluded() throws SQLException {
        PostgresServer copy = cluster.restore("copy", "--xid", drop, "--exclusive");
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            Cluster.execute(session, "SET lock_timeout = '60s'");
            assertThat(Cluster.text(session, ORDERS)).isEqualTo("1000");
            assertThat(Cluster.text(session, "SHOW max_connections")).isEqualTo("60");
            assertThat(Cluster.text(session, "SHOW max_locks_per_transaction")).isEqualTo("100");
        } finally {
            cluster.destroy(copy);
        }
    }

    /** PostgreSQL itself would end such a recovery with an error. */
    @Test
    void timeAfterTheLastTransaction_isReached() throws SQLException {
        PostgresServer copy = cluster.restore("quiet", "--time", afterwards);
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Cluster.text(session, "SELECT to_regclass('orders') IS NULL"))
                    .isEqualTo("t");
        } finally {
            cluster.destroy(copy);
        }
    }

    /** The restore's plan warns about this. */
    @Test
    void pausedServer_keepsTheLockOfTheDrop_untilItIsResumed() throws SQLException {
        PostgresServer copy = cluster.restore("paused", "--xid", drop, "--exclusive", "--action", "pause");
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.await(session, "SELECT pg_get_wal_replay_pause_state() = 'paused'", "the target is reached");
            Cluster.execute(session, "SET lock_timeout = '100ms'");
            assertThatThrownBy(() -> Cluster.text(session, ORDERS)).hasMessageContaining("lock timeout");

            Cluster.execute(session, "SELECT pg_wal_replay_resume()");
            Cluster.awaitPromotion(session);
            assertThat(Cluster.text(session, ORDERS)).isEqualTo("1000");
        } finally {
            cluster.destroy(copy);
        }
    }
}
