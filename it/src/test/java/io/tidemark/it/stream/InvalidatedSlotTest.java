package io.tidemark.it.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server gives up the slot while the receiver is down. */
@ExtendWith(TestEnvironment.Provided.class)
final class InvalidatedSlotTest {
    @ParameterizedTest
    @CsvSource({"18, idle_replication_slot_timeout, 1s", "17, max_slot_wal_keep_size, 0"})
    void slot_isCreatedAnew_andSynchronousCommitsReturn(
            int major, String limit, String value, TestEnvironment environment) throws Exception {
        try (Cluster cluster = new Cluster(environment, major, List.of("local"))) {
            cluster.initRepositories();
            PostgresServer server =
                    cluster.newServer(Map.of(limit, value, "synchronous_standby_names", "tidemark"), "--wal-segsize=1");
            server.start();
            try (Connection session = server.connect()) {
                Cluster.execute(session, "SELECT pg_create_physical_replication_slot('tidemark', true)");
                while (!Cluster.text(session, "SELECT wal_status FROM pg_replication_slots")
                        .equals("lost")) {
                    Cluster.archiveEverything(session);
                    Cluster.execute(session, "CHECKPOINT");
                }
                try (WalReceiver receiver = WalReceiver.start(cluster, server, "--synchronous")) {
                    WalReceiver.awaitStored(session);
                    Cluster.execute(session, "CREATE TABLE t (id int)");

                    assertThat(Cluster.text(session, "SELECT wal_status FROM pg_replication_slots"))
                            .isEqualTo("reserved");
                    assertThat(receiver.kill()).contains("TM-RCV-005");
                }
            }
        }
    }
}
