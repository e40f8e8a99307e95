package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code restore --new-internal-keys}, {@code --delta} and {@code --database} on a live server with pg_tde. */
@ExtendWith(TestEnvironment.Provided.class)
final class NewInternalKeysTest {
    private final TestEnvironment environment;

    NewInternalKeysTest(TestEnvironment environment) {
        this.environment = environment;
    }

    /** The way of the manual. */
    @Test
    void oneSwitchover_replacesAllKeys_andTheOldPrimaryRejoins() throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            Cluster cluster = live.cluster;
            live.insert(5000);
            live.sql("CREATE UNLOGGED TABLE u (id int PRIMARY KEY) USING tde_heap");
            live.rotate("second", "ring");
            cluster.backup(live.server);
            live.sql("CREATE TABLE later USING tde_heap AS SELECT * FROM t");
            live.archive();

            PostgresServer standby =
                    cluster.restore("standby", "--same-cluster", "--new-internal-keys", "--cipher", "aes-256");
            follow(cluster, standby, live.server);
            live.insert(100);
            live.server.stop();
            try (Connection session = standby.connect()) {
                Cluster.promote(session);
                Cluster.execute(session, "ALTER SYSTEM RESET primary_conninfo");
                Cluster.execute(session, "INSERT INTO u VALUES (1)");
            }
            standby.stop();
            live.requireRestored(standby, 5100);
            assertThat(keysOf(standby))
                    .hasSameSizeAs(keysOf(live.server))
                    .allMatch(key -> key.cipher() == InternalKey.Cipher.AES_256);
            assertThat(fingerprints(standby)).doesNotContainAnyElementsOf(fingerprints(live.server));

            cluster.run(
                    "backup",
                    "--checkpoint",
                    "fast",
                    "--set",
                    "cluster.prod.connection=" + cluster.connection(standby),
                    "--set",
                    "cluster.prod.data-directory=" + standby.dataDirectory());
            Programs.Outcome rejoin = live.replace("--delta");
            assertThat(rejoin.exit()).as(rejoin.said()).isZero();
            assertThat(fingerprints(live.server)).isEqualTo(fingerprints(standby));
            follow(cluster, live.server, standby);
            LiveCluster.insert(standby, 100);
            standby.stop();
            live.sql("SELECT pg_promote()");
            live.server.stop();
            cluster.run("tde", "checksums", live.server.dataDirectory().toString());
            live.requireRestored(live.server, 5200);
        }
    }

    private static void follow(Cluster cluster, PostgresServer standby, PostgresServer primary) throws Exception {
        Cluster.makeStandby(standby, "primary_conninfo = '" + cluster.connection(primary) + "'");
        standby.start();
        try (Connection session = standby.connect()) {
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_stat_wal_receiver WHERE status = 'streaming'",
                    "the standby streams");
        }
    }

    private static List<RelationKeyFile.Entry> keysOf(PostgresServer server) throws IOException {
        return RelationKeyFile.read(ByteBuffer.wrap(
                        Files.readAllBytes(server.dataDirectory().resolve("pg_tde/5_keys"))))
                .entries();
    }

    private static List<String> fingerprints(PostgresServer server) throws IOException {
        return keysOf(server).stream().map(RelationKeyFile.Entry::fingerprint).toList();
    }

    @Test
    void backupThatIsStillEncrypted_getsNewKeys_andOneDatabaseComesBackAlone() throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            live.insert(2000);
            live.sql("CREATE DATABASE other");
            try (Connection session = live.server.connect("other")) {
                Cluster.execute(session, "CREATE EXTENSION pg_tde");
                Cluster.execute(session, "CREATE TABLE o USING tde_heap AS SELECT generate_series(1, 1000) AS id");
                live.cluster.hideKeyRing();
                live.cluster.backup(live.server, "--set", "backup.archive-timeout=20s");
                live.cluster.showKeyRing();
                Cluster.execute(session, "UPDATE o SET id = -id");
            }
            live.archive();

            PostgresServer copy = live.cluster.restore(
                    "copy", "--database", "postgres", "--new-internal-keys", "--principal-key", LiveCluster.OTHER_KEY);
            live.server.stop();
            Files.delete(live.cluster.keyRing());

            live.requireRestored(copy, 2000);
            assertThatThrownBy(() -> copy.connect("other").close()).isInstanceOf(SQLException.class);
        }
    }
}
