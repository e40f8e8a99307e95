package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Restores to each kind of target, on PostgreSQL 17. The restored server must have exactly the commits that the target
 * includes, and pass amcheck.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PointInTimeTest {
    private static final long SEED = 17_001;

    private final Ledger ledger = new Ledger(SEED);
    private final Cluster cluster;
    private Ledger.Commit atBackup;
    private Ledger.Commit target;
    private int restored;

    PointInTimeTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).warningOnlyOf();
    }

    /** Takes a backup after 100 of 260 commits. The target is commit 180, in the middle of a segment. */
    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            atBackup = ledger.write(session, 100);
        }
        server.stop();
        cluster.backup();
        server.start();
        try (Connection session = server.connect()) {
            ledger.write(session, 40);
            Cluster.archiveEverything(session);
            target = ledger.write(session, 40);
            Cluster.text(session, "SELECT pg_create_restore_point('here')");
            ledger.write(session, 40);
            Cluster.archiveEverything(session);
            ledger.write(session, 40);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void name_stopsAtTheRestorePoint() throws Exception {
        assertThat(restoredTo("--name", "here")).isEqualTo(target.state());
    }

    @Test
    void time_includesTheCommitOfThatTime() throws Exception {
        assertThat(restoredTo("--time", target.time())).isEqualTo(target.state());
    }

    @Test
    void time_exclusive_leavesTheCommitOfThatTimeOut() throws Exception {
        assertThat(restoredTo("--time", target.time(), "--exclusive"))
                .isEqualTo(ledger.stateAfter(target.number() - 1));
    }

    @Test
    void lsn_includesTheCommitThatEndsThere() throws Exception {
        assertThat(restoredTo("--lsn", target.flushed(), "--exclusive")).isEqualTo(target.state());
    }

    @Test
    void xid_includesThatTransaction() throws Exception {
        assertThat(restoredTo("--xid", target.xid())).isEqualTo(target.state());
    }

    @Test
    void immediate_isTheBackup() throws Exception {
        assertThat(restoredTo("--immediate")).isEqualTo(atBackup.state());
    }

    @Test
    void latest_isTheEndOfTheArchive() throws Exception {
        assertThat(restoredTo("--latest")).isEqualTo(ledger.last().state());
    }

    private Ledger.State restoredTo(String... arguments) throws Exception {
        restored++;
        return cluster.recovered("restored-" + restored, arguments);
    }
}
