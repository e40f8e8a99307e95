package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.Cosmian;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A server's pg_tde has its principal key at Cosmian KMS. Tidemark finds the key through pg_tde's own files. */
@ExtendWith(TestEnvironment.Provided.class)
final class PgTdeAtCosmianTest {
    private static final long SEED = 17_015;

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(SEED);

    PgTdeAtCosmianTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void archivingContinuesWithoutTheKeyServer_andItsSegmentsAreConvertedLater() throws Exception {
        System.out.println("seed " + SEED);
        try (Cluster cluster = Cluster.encrypted(environment);
                Cosmian kms = Cosmian.startedIn(environment.scratch().readable(environment.nextName()))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            try (Connection session = server.connect()) {
                PgTde.addProvider(session, "kms", cluster, kms);
                PgTde.rotate(session, "at-cosmian", "kms");
                ledger.create(session);
                ledger.write(session, 50);
                Cluster.archiveEverything(session);
                cluster.backup(server);
                assertThat(cluster.irregularSegments()).isEmpty();

                kms.kill();
                ledger.write(session, 50);
                Cluster.archiveEverything(session);
                assertThat(cluster.irregularSegments()).isNotEmpty();
            }
            kms.start();
            cluster.run("wal", "convert");

            assertThat(cluster.recovered("restored", "--latest"))
                    .isEqualTo(ledger.last().state());
        }
    }
}
