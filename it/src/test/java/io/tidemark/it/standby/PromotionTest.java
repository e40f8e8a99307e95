package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A standby that streams is promoted while the archive has WAL that it has not received yet. PostgreSQL removes the {@code
 * promote} file before it asks the archive for the last time.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class PromotionTest {
    private static final long SEED = 17_009;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private String sender = "";

    PromotionTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() throws Exception {
        signal("CONT");
        cluster.close();
    }

    @Test
    void streamingStandby_promotedWhileTheRepositoryIsAway_losesNoArchivedCommit() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        PostgresServer primary = cluster.newServerWith(ledger);
        PostgresServer standby = standbyOf(primary);
        Path repository = cluster.repository("local");
        Path aside = repository.resolveSibling("aside");
        try (Connection session = primary.connect()) {
            Cluster.await(
                    session, "SELECT count(*) = 1 FROM pg_stat_replication WHERE state = 'streaming'", "it streams");
            sender = Cluster.text(session, "SELECT pid FROM pg_stat_replication");
            // Stops the walsender, as if the network had failed without anybody noticing.
            signal("STOP");
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }

        Files.move(repository, aside);
        try (Connection session = standby.connect()) {
            Cluster.text(session, "SELECT pg_promote(false)");

            Cluster.await(
                    standby,
                    () -> !standby.isRunning() || standby.lastLog().contains("archive recovery complete"),
                    "it stops, or is a standby no more");
        } finally {
            Files.move(aside, repository);
        }
        if (!standby.isRunning()) {
            standby.start();
        }

        try (Connection session = standby.connect()) {
            Cluster.await(
                    session,
                    "SELECT NOT pg_is_in_recovery() OR count(*) = %d FROM journal"
                            .formatted(ledger.last().number()),
                    "it has caught up, or was promoted");
            assertThat(Ledger.read(session))
                    .as(standby.lastLog())
                    .isEqualTo(ledger.last().state());
        }
    }

    private PostgresServer standbyOf(PostgresServer primary) throws IOException {
        PostgresServer standby = cluster.restore("standby", "--latest");
        Cluster.makeStandby(standby, "primary_conninfo = '" + cluster.connection(primary) + "'");
        standby.configure(Map.of("wal_retrieve_retry_interval", "200ms"));
        standby.start();
        return standby;
    }

    private void signal(String which) throws Exception {
        if (!sender.isEmpty()) {
            Signals.send(which, Long.parseLong(sender));
        }
    }
}
