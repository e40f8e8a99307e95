package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A live server has its principal key at PyKMIP, and the daemon archives its WAL. */
@ExtendWith(TestEnvironment.Provided.class)
final class KeysAtAKeyServerTest {
    @Test
    void hundredSegments_costOneGet_andAMinuteWithoutTheKeyServerLeavesNoneEncrypted(TestEnvironment environment)
            throws Exception {
        try (LiveCluster live = new LiveCluster(environment).withKeys().withEncryptedWal();
                PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                Connection session = live.server.connect()) {
            Cluster cluster = live.cluster;
            PgTde.addProvider(session, "kms", cluster, kms);
            live.rotate("second", "kms");
            cluster.backup(live.server);
            // On a slow machine, the default of five minutes would end during the test.
            cluster.withKeys(cluster.keys() + "  cache: { lifetime: 1h }\n");
            // A new daemon has no key in its memory.
            cluster.killDaemons();
            Path socket = cluster.directory().resolve("state/daemon.socket");
            Files.deleteIfExists(socket);
            long before = kms.requests("Get");
            // The service would also ask for the key once a minute, to notice an outage.
            cluster.start("daemon", "--background");
            Cluster.await(live.server, () -> Files.exists(socket), "the daemon listens");
            for (int segment = 0; segment < 100; segment++) {
                live.insert(1);
                Cluster.archiveEverything(session);
            }
            assertThat(kms.requests("Get") - before).isEqualTo(1);

            kms.kill();
            for (int segment = 0; segment < 20; segment++) {
                live.insert(1);
                Cluster.archiveEverything(session);
                Cluster.execute(session, "SELECT pg_sleep(3)");
            }
            assertThat(cluster.irregularSegments()).isEmpty();

            kms.start();
            live.requireRestored(cluster.restore("copy"), 120);
        }
    }
}
