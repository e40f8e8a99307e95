package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Several point-in-time recoveries, one after the other. Each of them abandons WAL, which a later restore must not replay. */
@ExtendWith(TestEnvironment.Provided.class)
final class RepeatedRecoveryTest {
    private static final long SEED = 17_012;

    private final Cluster cluster;

    RepeatedRecoveryTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void latest_isTheEndOfTheLastRecoverysTimeline() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        Ledger first = new Ledger(SEED);
        PostgresServer server = cluster.newServerWith(first);
        int early;
        int later;
        try (Connection session = server.connect()) {
            early = pointAfter(session, first, "early");
            later = pointAfter(session, first, "later");
            first.write(session, 10);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);

        PostgresServer second = promoted("later");
        try (Connection session = second.connect()) {
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_ls_archive_statusdir() WHERE name = '00000002.history.done'",
                    "the new timeline is in the archive, and no segment of it");
            assertThat(cluster.recovered("young", "--latest"))
                    .isEqualTo(first.commit(later).state());

            Ledger branch = first.branchAt(later, SEED + 1);
            branch.adopt(session);
            branch.write(session, 5);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(second);

        PostgresServer third = promoted("early");
        Ledger branch = first.branchAt(early, SEED + 2);
        try (Connection session = third.connect()) {
            branch.adopt(session);
            branch.write(session, 5);
            cluster.backup(third);
            branch.write(session, 5);
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.recovered("old", "--latest")).isEqualTo(branch.last().state());
    }

    private static int pointAfter(Connection session, Ledger ledger, String name) throws Exception {
        ledger.write(session, 10);
        Cluster.text(session, "SELECT pg_create_restore_point('" + name + "')");
        return ledger.last().number();
    }

    private PostgresServer promoted(String point) throws Exception {
        PostgresServer server = cluster.restore("data", "--same-cluster", "--name", point, "--action", "promote");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.awaitPromotion(session);
        }
        return server;
    }
}
