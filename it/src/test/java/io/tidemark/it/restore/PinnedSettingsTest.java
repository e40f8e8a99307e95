package io.tidemark.it.restore;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A line that a restore writes into {@code postgresql.auto.conf} hides the other files only where, and as long as, it has to. */
@ExtendWith(TestEnvironment.Provided.class)
final class PinnedSettingsTest {
    private static final String THREE =
            "SELECT concat_ws('|', current_setting('recovery_min_apply_delay'), current_setting('primary_conninfo'), current_setting('primary_slot_name'))";

    @Test
    void standby_takesTheDelayFromPostgresqlConf_andSurvivesADelete(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer primary = started(cluster, Map.of());
            try (Connection session = primary.connect()) {
                // Backups of a standby have such lines, also if an earlier release has restored it.
                execute(session, "ALTER SYSTEM SET recovery_min_apply_delay = 0");
                execute(session, "ALTER SYSTEM SET primary_slot_name = 'of_another'");
                execute(session, "SELECT pg_create_physical_replication_slot('delayed', true)");
                cluster.backup(primary);
                PostgresServer standby = cluster.serverOn("standby");
                String said = restore(cluster, standby, "--standby");
                standby.configure(Map.of(
                        "recovery_min_apply_delay",
                        "1d",
                        "primary_conninfo",
                        cluster.connection(primary),
                        "primary_slot_name",
                        "delayed"));
                standby.start();

                execute(session, "DELETE FROM orders");

                try (Connection delayed = standby.connect()) {
                    assertThat(text(delayed, THREE)).isEqualTo("1d|" + cluster.connection(primary) + "|delayed");
                    Cluster.await(
                            delayed,
                            "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'RecoveryApplyDelay'",
                            "the standby holds the commit back");
                    assertThat(text(delayed, "SELECT count(*) FROM orders")).isEqualTo("100");
                }
                assertThat(said).contains("primary_slot_name = 'of_another'");
                assertThat(autoConf(standby)).content().doesNotContain("recovery_target_time ", "archive_cleanup");
            }
        }
    }

    @Test
    void valuesThatTheBackupBrings_areOverriddenAndNamed_untilThePromotion(TestEnvironment environment)
            throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer primary = started(
                    cluster,
                    Map.of(
                            "recovery_min_apply_delay", "1d",
                            "primary_conninfo", "host=/nowhere password=hush",
                            "primary_slot_name", "of_another"));
            cluster.backup(primary);
            try (Connection session = primary.connect()) {
                execute(session, "INSERT INTO orders VALUES (101)");
                Cluster.archiveEverything(session);
            }
            PostgresServer standby = cluster.serverOn("standby");

            assertThat(restore(cluster, standby, "--standby"))
                    .containsPattern("note .*recovery_min_apply_delay, primary_conninfo, primary_slot_name")
                    .doesNotContain("hush");
            standby.start();
            try (Connection session = standby.connect()) {
                assertThat(text(session, THREE)).isEqualTo("0||");
            }
            assertThat(check(cluster, cluster.connection(standby)))
                    .containsPattern("(?i)warn.*recovery_min_apply_delay.*1d")
                    .containsPattern("(?i)warn.*primary_conninfo")
                    .contains("ALTER SYSTEM RESET primary_slot_name")
                    .doesNotContain("hush");
            cluster.destroy(standby);

            primary.stop();
            assertThat(cluster.run("restore", "--in-place").said()).containsPattern("note .*recovery_min_apply_delay");
            primary.start();
            try (Connection session = primary.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(text(session, "SELECT count(*) FROM orders")).isEqualTo("101");
            }
            assertThat(autoConf(primary)).content().doesNotContain("apply_delay", "primary_", "archive_cleanup");
        }
    }

    @Test
    void check_findsTheLinesOfAnEarlierRelease_ifItMayReadTheFiles(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = started(cluster, Map.of());
            String monitor = cluster.connection(server) + " options='-c role=pg_monitor'";
            assertThat(check(cluster, monitor)).doesNotContain("pg_file_settings");
            server.stop();
            Files.writeString(
                    autoConf(server),
                    "recovery_min_apply_delay = '0'\nprimary_conninfo = ''\nprimary_slot_name = ''\n",
                    StandardOpenOption.APPEND);
            server.start();
            assertThat(check(cluster, cluster.connection(server))).doesNotContain("hides");
            server.configure(Map.of("recovery_min_apply_delay", "1d"));

            assertThat(check(cluster, cluster.connection(server)))
                    .containsPattern("(?i)warn.*recovery_min_apply_delay = '0'.* hides '1d' in \\S+/postgresql.conf:")
                    .doesNotContain("primary_conninfo");
            monitor = cluster.connection(server) + " options='-c role=pg_monitor'";
            assertThat(check(cluster, monitor))
                    .containsPattern("(?i)skip.*may not read pg_file_settings")
                    .doesNotContain("'1d'");
            try (Connection session = server.connect()) {
                execute(session, printed("GRANT SELECT ON pg_catalog.pg_file_settings", check(cluster, monitor)));
                execute(
                        session,
                        printed("ALTER SYSTEM RESET recovery_min", check(cluster, monitor))
                                .split(";", -1)[0]);
            }
            assertThat(check(cluster, monitor)).doesNotContain("hides");
        }
    }

    @Test
    void raisedSettings_areTakenOutAtThePromotion_butNotTheOneThatPreparedTransactionsNeed(TestEnvironment environment)
            throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = started(cluster, Map.of("max_connections", "20"));
            try (Connection session = server.connect()) {
                execute(session, "ALTER SYSTEM SET max_locks_per_transaction = 70");
            }
            cluster.backup(server);
            server.stop();
            server.configure(Map.of("max_connections", "60", "max_prepared_transactions", "2"));
            Files.writeString(autoConf(server), "max_locks_per_transaction = '90'\n", StandardOpenOption.APPEND);
            server.start();
            try (Connection session = server.connect()) {
                execute(session, "BEGIN; INSERT INTO orders VALUES (101); PREPARE TRANSACTION 'payment'");
                Cluster.archiveEverything(session);
            }
            server.stop();

            String said =
                    cluster.run("restore", "--in-place", "--config-of-backup").said();
            server.start();
            try (Connection session = server.connect()) {
                Cluster.awaitPromotion(session);
            }
            server.stop();
            server.configure(Map.of("max_connections", "80"));
            server.start();

            try (Connection session = server.connect()) {
                assertThat(text(session, "SHOW max_connections")).isEqualTo("80");
                assertThat(text(session, "SHOW max_locks_per_transaction")).isEqualTo("70");
                execute(session, "COMMIT PREPARED 'payment'");
            }
            assertThat(said).contains("max_connections = '60'", "ALTER SYSTEM RESET max_prepared_transactions");
        }
    }

    private static PostgresServer started(Cluster cluster, Map<String, String> settings) throws SQLException {
        cluster.giveDirectory();
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(settings, "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            execute(session, "CREATE TABLE orders AS SELECT generate_series(1, 100) AS id");
        }
        return server;
    }

    private static String restore(Cluster cluster, PostgresServer server, String option) {
        return cluster.run("restore", "--to", server.dataDirectory().toString(), option)
                .said();
    }

    private static String check(Cluster cluster, String connection) {
        return cluster.product()
                .run("check", "--dry-run", "--set", "cluster.prod.connection=" + connection)
                .said();
    }

    /** Returns the rest of the line from these words on. */
    private static String printed(String words, String output) {
        assertThat(output).contains(words);
        return output.substring(output.indexOf(words)).lines().findFirst().orElseThrow();
    }

    private static Path autoConf(PostgresServer server) throws IOException {
        return server.dataDirectory().toRealPath().resolve("postgresql.auto.conf");
    }
}
