package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What the commands say about principal keys on a live server, after DROP DATABASE and after rotations that are not archived. */
@ExtendWith(TestEnvironment.Provided.class)
final class TenantLeavesTest {
    private static final int RING_RECORD = 292;

    @Test
    void oldKey_ofADroppedDatabase_canBeDestroyed(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            Cluster cluster = live.cluster;
            live.insert(10);
            live.sql("CREATE DATABASE tenant");
            try (Connection tenant = live.server.connect("tenant")) {
                Cluster.execute(tenant, "CREATE EXTENSION pg_tde");
                Cluster.execute(tenant, "CREATE TABLE t USING tde_heap AS SELECT generate_series(1, 1000)");
            }
            String before = Cluster.label(cluster.backup(live.server));
            live.sql("DROP DATABASE tenant");
            live.rotate("second", "ring");
            live.archive();

            assertThat(refusedAudit(cluster))
                    .contains("restore   backup " + before, "left over by node")
                    .doesNotContain("IN USE");

            byte[] ring = Files.readAllBytes(cluster.keyRing());
            Files.write(cluster.keyRing(), Arrays.copyOfRange(ring, RING_RECORD, ring.length));
            live.server.stop();
            live.server.start();
            String connection = "cluster.prod.connection=" + cluster.connection(live.server);
            assertThat(cluster.run("check", "--verbose", "--set", connection).said())
                    .contains("[dropped-database]")
                    .containsPattern("WARN +old keys .*\"first\"")
                    .doesNotContainPattern("(?m)^\\S+ +pg_tde .*\"first\"");
            cluster.run(
                    "tde", "keys", live.server.dataDirectory().resolve("pg_tde").toString());
            Programs.Outcome remote = cluster.backup(
                    live.server,
                    "--set",
                    "cluster.prod.data-directory=/srv/elsewhere",
                    "--set",
                    "cluster.prod.node=far");
            Programs.Outcome local = cluster.backup(live.server);
            assertThat(remote.said() + local.said()).doesNotContain("TM-BAC-007", "TM-BAC-010", "first");
            assertThat(refusedAudit(cluster))
                    .contains("restore   backup " + before)
                    .doesNotContain(Cluster.label(remote), Cluster.label(local));
            live.requireRestored(cluster.restore("copy"), 10);
        }
    }

    @Test
    void rotations_inStreamedAndPartialWal_areAudited(TestEnvironment environment) throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal()) {
            Cluster cluster = live.cluster;
            String backup = Cluster.label(cluster.backup(live.server));
            String segment;
            try (Connection session = live.server.connect()) {
                try (WalReceiver receiver = WalReceiver.start(cluster, live.server)) {
                    live.rotate("streamed", "ring");
                    live.insert(1);
                    WalReceiver.awaitStored(session);
                }
                Programs.Outcome audit = cluster.product().run("keys", "audit", "streamed");
                assertThat(audit.exit()).as(audit.said()).isEqualTo(8);
                assertThat(audit.said()).contains("IN USE", "backup " + backup + ": to targets from");

                live.rotate("partial", "ring");
                live.insert(1);
                segment = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            }
            live.server.stopAtOnce();
            Path wal = live.server.dataDirectory().resolve("pg_wal");
            cluster.run(
                    "archive-push",
                    Files.move(wal.resolve(segment), wal.resolve(segment + ".partial"))
                            .toString());

            assertThat(cluster.product().run("keys", "audit", "partial").said())
                    .contains("backup " + backup + ": to targets from");
        }
    }

    /** A restore of the older backup still asks for the key. */
    private static String refusedAudit(Cluster cluster) {
        Programs.Outcome audit = cluster.product().run("keys", "audit", "first");
        assertThat(audit.exit()).as(audit.said()).isEqualTo(8);
        return audit.said();
    }
}
