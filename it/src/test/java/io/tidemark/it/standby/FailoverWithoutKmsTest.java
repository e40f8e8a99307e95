package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Live servers with pg_tde, a bucket and a synchronous receiver lose their KMS, and then their primary. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class FailoverWithoutKmsTest {
    private final Ledger ledger = new Ledger(70_003);
    private final Cluster cluster;
    private final PyKmip kms;
    private PostgresServer primary;

    FailoverWithoutKmsTest(TestEnvironment environment, S3Servers servers) {
        cluster = Cluster.encrypted(environment).inBucket("local", servers.minio());
        kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
        kms.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "kms"})
    void standbyWithAllCommits_isPromoted_whereverTheRepositoryKeyIs(String place) throws Exception {
        if (place.equals("kms")) {
            cluster.withKeyAt(kms, "alice", "tidemark-prod");
        }
        Standby standby = standby();
        kms.kill();
        write();
        standby.follow(primary);
        primary.stopAtOnce();

        assertThat(standby.promoted()).isEqualTo(ledger.last().state());
        assertThat(standby.server().lastLog()).as("the position was known").doesNotContain("TM-ARC-052", "TM-ARC-053");
    }

    @Test
    void standbyThatIsBehind_streamsWhileItHasAPrimary_andOtherwiseWaitsForTheKms() throws Exception {
        Standby standby = standby();
        kms.kill();
        standby.cutOff();
        write();
        standby.follow(primary);

        standby.cutOff();
        write();
        primary.stopAtOnce();
        standby.beginPromotionThatWaits();
        kms.start();

        assertThat(standby.afterPromotion()).isEqualTo(ledger.last().state());
    }

    /** The promoted server archives the old timeline's last segment as a .partial file, which pg_tde still encrypts. */
    @Test
    void momentJustBeforeAPromotionWithoutTheKms_isRestored() throws Exception {
        begin();
        Standby standby = Standby.of(cluster, primary, "standby", "--standby");
        write();
        Ledger.Commit target = ledger.last();
        write();
        standby.follow(primary);
        kms.kill();
        primary.stopAtOnce();
        standby.promoted();
        try (Connection session = standby.server().connect()) {
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.run("info", "--verbose").said()).contains("still encrypted");
        kms.start();

        assertThat(cluster.recovered("restored", "--time", target.time())).isEqualTo(target.state());
        cluster.run("verify", "--deep");
    }

    @Test
    void oldPrincipalKey_isDestroyed_onlyAfterTheServerTheBackupsAndTheStandbyHaveLeftIt() throws Exception {
        begin();
        Standby standby = Standby.of(cluster, primary, "standby", "--standby");
        assertThat(destroy(8)).contains("uses it for");
        standby.sql("SELECT pg_wal_replay_pause()");
        try (Connection session = primary.connect()) {
            PgTde.rotate(session, "next", "kms");
        }
        write();
        cluster.backup(primary, "--full");
        assertThat(destroy(8))
                .contains("a restore of backup", standby.server().dataDirectory() + " uses it for")
                .doesNotContain(primary.dataDirectory() + " uses it for");
        for (int run = 0; run < 2; run++) {
            cluster.run(
                    "expire",
                    "--set",
                    "cluster.prod.retention.keep-last=1",
                    "--set",
                    "cluster.prod.retention.grace=0s");
        }
        assertThat(destroy(8)).contains("may still use earlier keys").doesNotContain("a restore of backup");
        standby.sql("SELECT pg_wal_replay_resume()");
        standby.follow(primary);
        new Standby(cluster, primary)
                .await("SELECT bool_and(replay_lsn = sent_lsn) FROM pg_stat_replication", "the standby has reported");

        destroy(0);

        for (PostgresServer server : List.of(primary, standby.server())) {
            server.stop();
            server.start();
        }
        assertThat(cluster.recovered("restored", "--latest"))
                .isEqualTo(ledger.last().state());
    }

    private String destroy(int exit) {
        Programs.Outcome outcome = cluster.product()
                .run(
                        "kmip",
                        "destroy",
                        "--name",
                        "at-the-kms",
                        "--yes",
                        "--set",
                        "cluster.prod.connection=" + cluster.connection(primary));
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        return outcome.said();
    }

    /** After a rotation the repository has the WAL key. After a restart it has only the pieces. */
    @ParameterizedTest
    @ValueSource(strings = {"rotation", "restart"})
    void walThatWasArchivedAfterTheLossOfTheKms_isRestored(String before) throws Exception {
        begin();
        if (before.equals("restart")) {
            primary.stop();
            primary.start();
            WalReceiver.startSynchronous(cluster, primary);
        }
        try (Connection session = primary.connect()) {
            ledger.write(session, 5);
            if (before.equals("rotation")) {
                PgTde.rotate(session, "lost", "kms");
            }
            kms.kill();
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
            if (before.equals("restart")) {
                ledger.write(session, 5);
            }
        }
        cluster.destroy(primary);

        assertThat(cluster.recovered(
                        "restored",
                        "--set",
                        "keys.provider.new.file=" + cluster.directory().resolve("safe/keyring"),
                        "--principal-key",
                        "new:recovered",
                        "--create-principal-key"))
                .isEqualTo(ledger.last().state());
    }

    /** Without a daemon, no key stays in Tidemark's memory. */
    private void begin() throws SQLException {
        cluster.withKeys(cluster.keys() + "daemon: { start: never }\n");
        cluster.initRepositories("--create-keys", "--without-recovery-key");
        primary = cluster.newServer(Map.of());
        primary.start();
        try (Connection session = primary.connect()) {
            PgTde.addProvider(session, "kms", cluster, kms);
            PgTde.rotate(session, "at-the-kms", "kms");
            ledger.create(session);
        }
        cluster.backup(primary);
    }

    private Standby standby() throws SQLException {
        begin();
        WalReceiver.startSynchronous(cluster, primary);
        write();
        return Standby.of(cluster, primary, "standby", "--standby");
    }

    private void write() throws SQLException {
        try (Connection session = primary.connect()) {
            ledger.write(session, 10);
        }
    }
}
