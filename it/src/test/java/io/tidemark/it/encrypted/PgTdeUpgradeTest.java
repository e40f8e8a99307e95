package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.MajorUpgrade;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Upgrades encrypted clusters that have left timeline 1 to the next major version, and follows docs/operate/upgrades.md. */
@ExtendWith(TestEnvironment.Provided.class)
final class PgTdeUpgradeTest {
    private static final int ROWS = 100;

    private final LiveCluster live;
    private final Cluster cluster;
    private PostgresServer server;
    private int rows;

    PgTdeUpgradeTest(TestEnvironment environment) throws SQLException {
        PgTde older = PgTde.older();
        live = new LiveCluster(Cluster.encrypted(environment).beginningOn(older)).withKeys();
        cluster = live.cluster;
        server = live.server;
        cluster.giveDirectory();
        environment.scratch().account().give(cluster.product().configuration());
    }

    @AfterEach
    void close() {
        live.close();
    }

    @Test
    void afterAFailoverAndARestore_nothingIsPlain_andBothSidesAreRestored() throws Exception {
        live.withEncryptedWal();
        write();
        failOver();
        makeNewWalKeys();
        String oldSystem = ask("SELECT system_identifier FROM pg_control_system()");
        int oldRows = rows;

        upgrade(0);

        LiveCluster.requireNoPlaintext(cluster.directory().resolve("data"));
        assertThat(check(0)).containsPattern("WARN.*wal-key-stuck");
        live.requireRestored(cluster.restore("old", "--system-identifier", oldSystem), oldRows);
        live.requireRestored(cluster.restore("new", "--latest"), rows);
        makeNewWalKeys();
        LiveCluster.requireNoPlaintext(cluster.repository("local"));
    }

    @Test
    void standbyFromALaterTimeline_isPromotedAndUpgraded_withoutPlainText() throws Exception {
        live.withEncryptedWal();
        failOver();
        failOver();

        upgrade(0);

        LiveCluster.requireNoPlaintext(server.dataDirectory());
        failOver();
        LiveCluster.requireNoPlaintext(server.dataDirectory());
        live.requireRestored(cluster.restore("new", "--latest"), rows);
    }

    @Test
    void encryptionThatBeganAfterAPromotion_isWarnedOf_failsAfterTheUpgrade_andIsRepaired() throws Exception {
        failOver();
        server.stop();
        server.configure(Map.of("pg_tde.wal_encrypt", "on"));
        server.start();
        write();
        assertThat(check(0)).containsPattern("WARN.*upgrade-unencrypted");
        assertThat(cluster.directory().resolve("log/data.log")).content().doesNotContain("TM-ARC-025");

        upgrade(7);

        assertThat(PlaintextSearch.in(server.dataDirectory(), LiveCluster.PLAIN))
                .isNotEmpty();
        assertThat(check(7)).containsPattern("FAIL.*wal-unencrypted").doesNotContain("WAL is encrypted:");
        assertThat(cluster.directory().resolve("log/data.log")).content().contains("TM-ARC-025");
        makeNewWalKeys();
    }

    /** The standby takes the path of the lost primary, so that the configuration stays right. */
    private void failOver() throws Exception {
        cluster.backup(server);
        Standby standby = Standby.of(cluster, server, "standby", "");
        write();
        standby.follow(server);
        cluster.destroy(server);
        standby.server().stop();
        Files.move(standby.server().dataDirectory(), server.dataDirectory());
        server.start();
        try (Connection session = server.connect()) {
            Cluster.promote(session);
        }
        write();
    }

    private void upgrade(int exitOfSetup) throws Exception {
        server = MajorUpgrade.inPlace(cluster, server, cluster.major() + 1).server();
        server.start();
        Programs.Outcome setup =
                live.asSuperuser().run("setup", "--new-system", "--yes", "--data-directory=" + server.dataDirectory());
        assertThat(setup.exit()).as(setup.said()).isEqualTo(exitOfSetup);
        assertThat(setup.said()).contains(exitOfSetup == 0 ? "[wal-key-stuck]" : "[wal-unencrypted]");
        write();
    }

    private void makeNewWalKeys() throws Exception {
        cluster.backup(server);
        write();
        server.stop();
        cluster.run("restore", "--in-place");
        live.requireRestored(server, rows);
        write();
        LiveCluster.requireNoPlaintext(server.dataDirectory());
        assertThat(check(0)).contains("WAL is encrypted:").doesNotContain("-unencrypted]", "[wal-key-stuck]");
    }

    private void write() throws SQLException {
        LiveCluster.insert(server, ROWS);
        rows += ROWS;
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
    }

    private String ask(String question) throws SQLException {
        try (Connection session = server.connect()) {
            return Cluster.text(session, question);
        }
    }

    private String check(int exit) {
        Programs.Outcome check = cluster.product()
                .run("check", "--verbose", "--set", "cluster.prod.connection=" + cluster.connection(server));
        assertThat(check.exit()).as(check.said()).isEqualTo(exit);
        return check.said();
    }
}
