package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An administrator follows Percona's steps to uninstall pg_tde, which leave its directory behind, and then gives up the key provider. */
@ExtendWith(TestEnvironment.Provided.class)
final class RemovedPgTdeTest {
    @Test
    void noKeyIsDemanded_forTheTimeAfterTheRemoval(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.encrypted(environment)) {
            cluster.giveDirectory();
            cluster.initRepositories();
            Ledger ledger = new Ledger(121_011);
            PostgresServer server = cluster.newServerWith(ledger);
            Ledger.Commit encrypted = ledger.last();
            uninstall(server);
            cluster.hideKeyRing();
            String online;
            try (Connection session = server.connect()) {
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
                Programs.Outcome backup = cluster.backup(server);
                online = Cluster.label(backup);
                assertThat(backup.said()).contains("TM-BAC-023").doesNotContain("ERROR");
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            }
            String reach = "--set=cluster.prod.connection=" + cluster.connection(server);
            String checked = cluster.run("check", reach).said();
            assertThat(checked).contains("pg_tde was uninstalled").doesNotContain("key-unavailable");
            assertThat(cluster.recovered("latest")).isEqualTo(ledger.last().state());
            assertThat(cluster.fails(
                            5, "restore", "--to=" + cluster.newDirectory("early"), "--time=" + encrypted.time()))
                    .contains("--principal-key");

            // A stopped server does not say which libraries it loads.
            server.stop();
            assertThat(cluster.product().run("check", reach).said())
                    .contains("if pg_tde was uninstalled, no key is needed");
            String stopped = "--backup=" + Cluster.label(cluster.backup());
            assertThat(cluster.fails(5, "restore", "--to=" + cluster.newDirectory("refused"), stopped, "--immediate"))
                    .contains("If pg_tde was uninstalled before it");
            assertThat(cluster.recovered("allowed", stopped, "--immediate", "--allow-missing-keys"))
                    .isEqualTo(ledger.last().state());

            assertThat(cluster.run("restore", "--in-place", "--dry-run", "--backup=" + online)
                            .said())
                    .contains("no key is needed");

            Matcher move = Pattern.compile("mv \\S+ \\S+removed").matcher(checked);
            assertThat(move.find()).as(checked).isTrue();
            assertThat(cluster.programs()
                            .run(List.of("sh", "-c", move.group()), cluster.directory(), Duration.ofMinutes(1))
                            .exit())
                    .isZero();
            server.start();
            try (Connection session = server.connect()) {
                cluster.backup(server);
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            }
            assertThat(cluster.run("check", "--set=cluster.prod.connection=" + cluster.connection(server))
                            .said())
                    .doesNotContain("pg_tde");
            assertThat(cluster.recovered("moved")).isEqualTo(ledger.last().state());
        }
    }

    private static void uninstall(PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, PgTde.UNENFORCED);
            Cluster.execute(session, "ALTER SYSTEM SET default_table_access_method = heap");
            for (String table : Cluster.texts(
                    session,
                    "SELECT c.oid::regclass FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'tde_heap' AND relkind = 'r'")) {
                Cluster.execute(session, "ALTER TABLE " + table + " SET ACCESS METHOD heap");
            }
            Cluster.execute(session, "ALTER SYSTEM SET pg_tde.wal_encrypt = off");
            Cluster.execute(session, "DROP EXTENSION pg_tde");
        }
        server.stop();
        server.start();
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        server.stop();
        server.configure(Map.of("shared_preload_libraries", ""));
        server.start();
    }
}
