package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The pages of a table come from three backups by turns, as after a day of extra backups. */
@ExtendWith(TestEnvironment.Provided.class)
final class ScatteredPagesTest {
    private static final String ROWS = "SELECT count(*) || md5(string_agg(n || note, '' ORDER BY n)) FROM t";

    private final TestEnvironment environment;

    ScatteredPagesTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void plainTable_comesBackWithItsRows() throws SQLException {
        try (Cluster cluster = Cluster.of(environment)) {
            requireSameRows(cluster);
        }
    }

    @Test
    void encryptedTable_comesBackWithItsRows() throws SQLException {
        try (Cluster cluster = Cluster.encrypted(environment)) {
            requireSameRows(cluster);
        }
    }

    private static void requireSameRows(Cluster cluster) throws SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            // An update finds room in its page, so the other pages stay as they are.
            Cluster.execute(
                    session,
                    "CREATE TABLE t WITH (fillfactor = 40) AS SELECT n, md5(n::text) AS note FROM generate_series(1, 100000) n");
            Cluster.execute(session, "VACUUM FREEZE t");
            cluster.backup(server);
            for (int turn = 0; turn < 2; turn++) {
                Cluster.execute(
                        session, "UPDATE t SET note = upper(note) WHERE (ctid::text::point)[0]::int % 5 = " + turn);
                cluster.backup(server);
            }
            Cluster.archiveEverything(session);

            // With the small ranges, the file has more windows than are in memory at a time.

            for (String range : new String[] {"8MiB", "1MiB"}) {
                PostgresServer copy = cluster.restore("copy-" + range, "--set=restore.range-size=" + range);
                copy.start();
                try (Connection restored = copy.connect()) {
                    assertThat(Cluster.text(restored, ROWS)).isEqualTo(Cluster.text(session, ROWS));
                }
            }
        }
    }
}
