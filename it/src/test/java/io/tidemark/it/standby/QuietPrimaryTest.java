package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A standby is backed up while its primary does not finish the segment in which the backup ends. */
@ExtendWith(TestEnvironment.Provided.class)
final class QuietPrimaryTest {

    private static final long SEED = 37_005;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);

    QuietPrimaryTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void backup_hasEveryReplayedCommit_andTheWholeSegmentWinsLater() throws Exception {
        cluster.initRepositories();
        PostgresServer primary = cluster.newServerWith(ledger);
        PostgresServer standby = cluster.restore("standby", "--latest");
        Cluster.makeStandby(standby, "primary_conninfo = '" + cluster.connection(primary) + "'");
        standby.start();

        // This backup begins in archived WAL, and is read over the connection.
        write(primary, standby);
        cluster.backup(standby, "--set", "backup.archive-timeout=20s");
        assertThat(cluster.recovered(cluster.restore("first", "--latest")))
                .isEqualTo(ledger.last().state());

        // All WAL of this one is in the open segment, and it is read from the disk.
        execute(primary, "CHECKPOINT");
        write(primary, standby);
        execute(standby, "CHECKPOINT");
        Ledger.Commit last = write(primary, standby);
        String label = Cluster.label(cluster.backup(
                standby,
                "--set",
                "backup.archive-timeout=20s",
                "--read",
                "files",
                "--set",
                "cluster.prod.data-directory=" + standby.dataDirectory()));
        Ledger.Commit later = write(primary, standby);
        cluster.run("verify");
        assertThat(cluster.run("info").output()).contains(label).doesNotContain("missing");
        assertThat(cluster.product()
                        .run("restore", "--to", cluster.newDirectory("time").toString(), "--time", later.time())
                        .exit())
                .isEqualTo(8);
        assertThat(cluster.recovered("immediate", "--backup", label, "--immediate"))
                .isEqualTo(last.state());

        try (Connection session = primary.connect()) {
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.recovered(cluster.restore("whole", "--backup", label, "--latest")))
                .isEqualTo(later.state());
    }

    private static void execute(PostgresServer server, String sql) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, sql);
        }
    }

    private Ledger.Commit write(PostgresServer primary, PostgresServer standby) throws SQLException {
        try (Connection writing = primary.connect();
                Connection reading = standby.connect()) {
            Ledger.Commit commit = ledger.write(writing, 3);
            Cluster.await(
                    reading,
                    "SELECT count(*) = %d FROM journal".formatted(commit.number()),
                    "the standby has the commit");
            return commit;
        }
    }
}
