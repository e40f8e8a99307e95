package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore of incremental backups must bring the same data, whatever happened between the backups. */
@ExtendWith(TestEnvironment.Provided.class)
final class IncrementalBackupTest {
    private static final long SEED = 17_023;

    private final TestEnvironment environment;

    IncrementalBackupTest(TestEnvironment environment) {
        this.environment = environment;
    }

    /** Hint bits and the visibility map change without a new WAL position, so only a page's content shows the change. */
    @ParameterizedTest
    @ValueSource(strings = {"--data-checksums", "--no-data-checksums"})
    void changesBetweenBackups_areRestored(String checksums) throws Exception {
        Ledger ledger = new Ledger(SEED);
        try (Cluster cluster = new Cluster(environment, checksums.startsWith("--no") ? 18 : 17, List.of("local"))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), checksums);
            server.start();
            String full;
            String incremental;
            try (Connection session = server.connect()) {
                ledger.create(session);
                ledger.write(session, 40);
                Cluster.execute(
                        session,
                        "CREATE EXTENSION pg_visibility; CREATE TABLE pages AS SELECT i, md5(i::text) AS text"
                                + " FROM generate_series(1, 100000) AS i");
                Cluster.execute(session, "VACUUM (FREEZE) pages");
                full = cluster.backup(server).output();
                Cluster.execute(session, "UPDATE pages SET text = 'changed' WHERE i % 1000 = 0");
                Cluster.execute(session, "CREATE DATABASE again OID 50000");
                Cluster.execute(session, "DROP DATABASE again");
                Cluster.execute(session, "CREATE DATABASE again OID 50000");
                ledger.write(session, 20);
                incremental = cluster.backup(server).output();
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            }
            assertThat(full).contains("full: there is no earlier backup");
            assertThat(incremental).contains("incremental, built on " + full.substring(7, 30));

            PostgresServer restored = cluster.restore("restored", "--latest", "--action", "promote");
            restored.start();

            try (Connection session = restored.connect()) {
                Cluster.awaitPromotion(session);
                IntegrityCheck.check(session);
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
                assertThat(Cluster.text(session, "SELECT count(*) FROM pages WHERE text = 'changed'"))
                        .isEqualTo("100");
                assertThat(Cluster.text(
                                session, "SELECT count(*) FROM pg_check_visible('pages'), pg_check_frozen('pages')"))
                        .isEqualTo("0");
                assertThat(Cluster.text(session, "SELECT count(*) FROM pg_database WHERE datname = 'again'"))
                        .isEqualTo("1");
            }
        }
    }

    /**
     * The restored cluster is on another timeline. The last backup of the original has changes from after the fork, so a new
     * incremental backup must not build on it.
     */
    @Test
    void backupOfAnAbandonedTimeline_isNotUsedAsParent() throws Exception {
        Ledger ledger = new Ledger(SEED);
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServerWith(ledger);
            String second;
            try (Connection session = server.connect()) {
                second = Cluster.label(cluster.backup(server));
                Cluster.archiveEverything(session);
            }
            cluster.destroy(server);
            Ledger.Commit early = ledger.commit(50);
            PostgresServer restored =
                    cluster.restore("data", "--lsn", early.flushed(), "--action", "promote", "--same-cluster");
            restored.configure(Map.of(
                    "archive_mode", "on", "archive_command", cluster.product().archiveCommand()));
            restored.start();

            try (Connection session = restored.connect()) {
                Cluster.awaitPromotion(session);
                String output = cluster.backup(restored).output();

                assertThat(output)
                        .contains("built on ")
                        .as("the second one goes on behind the moment of the recovery")
                        .doesNotContain("built on " + second);
            }
        }
    }
}
