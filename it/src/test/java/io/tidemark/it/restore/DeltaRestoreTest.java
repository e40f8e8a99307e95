package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs {@code restore --delta} into the cluster's own data directory, after a crash with commits that are in no repository. */
@ExtendWith(TestEnvironment.Provided.class)
final class DeltaRestoreTest {
    private static final long SEED = 17_031;
    private static final int KILLS = Effort.scaled(3, 60);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String[] AGAIN = {"--delta", "--same-cluster", "--latest"};

    private final TestEnvironment environment;
    private final Random random = new Random(SEED);

    DeltaRestoreTest(TestEnvironment environment) {
        this.environment = environment;
    }

    /** One table is damaged and another one is new. The restore is killed several times. */
    @Test
    void crashedCluster_restoredInPlace_hasItsLastCommit() throws Exception {
        System.out.println("seed " + SEED);
        Ledger ledger = new Ledger(SEED);
        try (Cluster cluster = Cluster.ofNewest(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            Path damaged;
            try (Connection session = server.connect()) {
                ledger.create(session);
                ledger.write(session, 60);
                cluster.backup(server);
                ledger.write(session, 30);
                Cluster.archiveEverything(session);
                Cluster.execute(session, "CREATE TABLE made_since AS SELECT generate_series(1, 10000) AS id");
                Cluster.execute(session, "CHECKPOINT");
                ledger.write(session, 30);
                damaged = server.dataDirectory()
                        .resolve(Cluster.text(session, "SELECT pg_relation_filepath('pg_attribute')"));
            }
            server.stopAtOnce();
            byte[] pages = Files.readAllBytes(damaged);
            pages[8192 + 4000]++;
            Files.write(damaged, pages);

            Duration whole = Duration.ofSeconds(3);
            for (int i = 0; i < KILLS; i++) {
                Programs.Running restore = cluster.startRestore("data", AGAIN);
                if (!restore.endsWithin(Duration.ofMillis(random.nextLong(500, whole.toMillis())))) {
                    restore.killNow();
                }
                restore.outcome(LIMIT);
            }
            PostgresServer restored = cluster.restore("data", AGAIN);
            restored.start();

            try (Connection session = restored.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
                assertThat(Cluster.text(session, "SELECT count(*) FROM made_since"))
                        .isEqualTo("10000");
                IntegrityCheck.check(session);
                Cluster.archiveEverything(session);
            }
        }
    }

    /** Only root may write beside the data directory, as in a pod. */
    @Test
    void lastWal_isKeptInTheDataDirectory_andServesTheNextRestore() throws Exception {
        Ledger ledger = new Ledger(SEED);
        try (Cluster cluster = System.getProperty("tidemark.pg_tde") == null
                ? Cluster.of(environment)
                : Cluster.encrypted(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServerWith(ledger);
            try (Connection session = server.connect()) {
                cluster.backup(server);
                Cluster.execute(session, "SELECT pg_create_restore_point('early')");
                Cluster.archiveEverything(session);
                ledger.write(session, 30);
            }
            server.stopAtOnce();
            Files.setPosixFilePermissions(cluster.directory(), PosixFilePermissions.fromString("r-xr-xr-x"));
            String said = cluster.run(
                            "restore", "--to=" + server.dataDirectory(), "--delta", "--same-cluster", "--name=early")
                    .said();
            Files.setPosixFilePermissions(cluster.directory(), PosixFilePermissions.fromString("rwxr-xr-x"));
            assertThat(said).contains("data/pg_wal/old-");

            assertThat(cluster.recovered(cluster.restore("data", AGAIN)))
                    .isEqualTo(ledger.last().state());
        }
    }
}
