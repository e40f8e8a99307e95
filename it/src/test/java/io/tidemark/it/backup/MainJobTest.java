package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.ImitatedKms;
import io.tidemark.it.kmip.ServerBehaviour;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Archives, backs up and recovers to a point in time, with a bucket and a key at a KMIP server. It needs only what Maven fetches. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class MainJobTest {
    @Test
    void destroyedCluster_isRecoveredToAPointInTime(TestEnvironment environment, S3Servers servers, @TempDir Path place)
            throws Exception {
        try (ImitatedKms kms = new ImitatedKms(place, Dialect.PYKMIP, ServerBehaviour.PYKMIP);
                Cluster cluster = Cluster.of(environment)) {
            cluster.inBucket("local", servers.s3proxy().http()).withKeyAt(kms, "alice", "tidemark-prod");
            cluster.initRepositories("--create-keys", "--without-recovery-key");
            Ledger ledger = new Ledger(17_089);
            PostgresServer server = cluster.newServerWith(ledger);
            Ledger.Commit target;
            try (Connection session = server.connect()) {
                target = ledger.write(session, 20);
                ledger.write(session, 20);
                Cluster.archiveEverything(session);
            }
            cluster.destroy(server);

            assertThat(cluster.recovered("restored", "--time", target.time().toString()))
                    .isEqualTo(target.state());
        }
    }
}
