package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tablespaces that are directories in {@code pg_tblspc} instead of links. A superuser can make them with {@code
 * allow_in_place_tablespaces}.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class InPlaceTablespacesTest {
    private final TestEnvironment environment;

    InPlaceTablespacesTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void postgres17_includesThemInOnlineBackups() throws Exception {
        try (Cluster cluster = new Cluster(environment, 17, List.of("local"))) {
            PostgresServer server = withTable(cluster);
            cluster.backup(server);

            assertRestored(cluster);
        }
    }

    /** PostgreSQL 15 silently leaves them out of base backups. */
    @Test
    void postgres15_mustBeStoppedForABackup() throws Exception {
        try (Cluster cluster = new Cluster(environment, 15, List.of("local"))) {
            PostgresServer server = withTable(cluster);

            Programs.Outcome refused = cluster.startBackup(server).outcome(Duration.ofMinutes(1));

            assertThat(refused.exit()).isEqualTo(8);
            assertThat(refused.errors()).contains("tablespace inside of", "--from-directory");
            server.stop();
            cluster.backup();

            assertRestored(cluster);
        }
    }

    private static PostgresServer withTable(Cluster cluster) throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "SET allow_in_place_tablespaces = on");
            Cluster.execute(session, "CREATE TABLESPACE inside LOCATION ''");
            Cluster.execute(
                    session, "CREATE TABLE harbour TABLESPACE inside AS SELECT generate_series(1, 1000) AS pier");
        }
        return server;
    }

    private static void assertRestored(Cluster cluster) throws Exception {
        PostgresServer restored = cluster.restore("restored", "--latest");
        restored.start();
        try (Connection session = restored.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Cluster.text(session, "SELECT count(*) FROM harbour")).isEqualTo("1000");
        }
    }
}
