package io.tidemark.it.manual;

import static io.tidemark.it.manual.ManualHost.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ManualHost.Layout;
import io.tidemark.it.manual.ManualPages.Kind;
import io.tidemark.it.manual.ManualPages.Step;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the sessions with which the pages of {@code docs/recover} begin, from the accident to the query that proves the result. */
@ExtendWith(TestEnvironment.Provided.class)
final class RecoveryRunsTest {
    private static final String RESTORE = "docs/recover/restore.md";
    private static final String DISASTER = "docs/recover/disaster-recovery.md";
    private static final String UNDO = "docs/recover/undo.md";
    private static final String EXTRACT = "docs/recover/extract.md";
    private static final String COPIES = "docs/recover/copies.md";
    private static final String INSTANT = "docs/recover/instant.md";
    static final List<String> PAGES = List.of(RESTORE, DISASTER, UNDO, EXTRACT, COPIES, INSTANT);

    private static final String CONFIGURATION = "/etc/tidemark/tidemark.yaml";

    private final TestEnvironment environment;

    RecoveryRunsTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void restoreInPlace_afterADrop_bringsTheTableBack() throws IOException {
        try (ManualHost host = host()) {
            setUp(host);

            follow(RESTORE, Map.of(), step -> host);
        }
    }

    @Test
    void disasterRecovery_withTheSheetAndTheRecoveryKey_bringsRowsAndBackupsBack() throws IOException {
        try (ManualHost host = host()) {
            setUp(host);
            String root = host.run("sed -n 's/^ *root: //p' " + CONFIGURATION)
                    .output()
                    .strip();

            follow(DISASTER, Map.of("ROOT", root), step -> {
                if (step.code().text().contains("--take-over")) {
                    archiveEverything(host);
                    host.run("pg_ctl stop -m immediate && tidemark daemon stop");
                    host.run("rm -rf /var/lib/postgresql/17 /etc/tidemark/* /run/state && mv /run/away /run/safe");
                    host.useOwnProcesses(environment);
                }
                return host;
            });
        }
    }

    @Test
    void undo_afterADelete_keepsTheLaterOrder() throws IOException {
        try (ManualHost host = host()) {
            setUp(host);

            follow(UNDO, Map.of(), step -> host);
        }
    }

    @Test
    void extract_afterADrop_bringsTheTableBackWithItsView() throws IOException {
        try (ManualHost host = host()) {
            setUp(host);
            host.ask("shop", "CREATE VIEW revenue AS SELECT sum(total) FROM orders");

            follow(EXTRACT, Map.of(), step -> host);

            assertThat(host.ask("shop", "SELECT * FROM revenue")).isEqualTo("1000000");
        }
    }

    @Test
    void copies_giveATableBack_refreshStaging_andFollowAsAStandby() throws IOException {
        try (ManualHost db1 = host();
                ManualHost db2 = host()) {
            setUp(db1);
            db2.run("cp -p " + db1.path("/etc/tidemark") + "/* /etc/tidemark && mkdir /var/lib/postgresql/17");
            db2.run("tidemark config set cluster.main.node=db2");
            WholeRunsTest.takeOwnPaths(db2, db1, CONFIGURATION);

            follow(COPIES, Map.of("host=db1 user=replicator", "host=" + db1.path("/var/run/postgresql")), step -> {
                String command = step.code().text();
                if (command.contains("--become")) {
                    archiveEverything(db1);
                } else if (command.startsWith("pg_ctl start")) {
                    WholeRunsTest.takeOwnPaths(db2, db1, DATA + "/postgresql.auto.conf");
                } else if (command.contains("pg_is_in_recovery")) {
                    db2.await("shop", "SELECT count(*) FROM orders", db1.ask("shop", "SELECT count(*) FROM orders"));
                }
                return step.code().comment().contains("on db2") ? db2 : db1;
            });

            db1.await("postgres", "SELECT active FROM pg_replication_slots WHERE slot_name = 'db2'", "t");
            String written = db1.asInTheManual(db1.run("cat " + CONFIGURATION).output());
            assertThat(ManualPages.code(COPIES))
                    .filteredOn(code -> code.kind() == Kind.YAML)
                    .singleElement()
                    .satisfies(shown ->
                            assertThat(withoutOwnValues(written)).containsSubsequence(withoutOwnValues(shown.text())));
        }
    }

    @Test
    void instantRecovery_afterTheLossOfTheFiles_answersAndEndsWithABackup() throws IOException {
        try (ManualHost host = host()) {
            setUp(host);
            host.useOwnProcesses(environment);
            host.allowMounts();

            follow(INSTANT, Map.of(), step -> host);
        }
    }

    /** {@link ShownRun} lets all figures differ. Those that a query of the orders returns are the proof, so they must be the page's. */
    private static void follow(String page, Map<String, String> names, Function<Step, ManualHost> hosts) {
        assertThat(ManualPages.steps(page)).anyMatch(RecoveryRunsTest::isProof);
        new ShownRun(names).follow(page, step -> {
            ManualHost host = hosts.apply(step);
            if (isProof(step)) {
                assertThat(host.run(step.code().text()).output()).isEqualToNormalizingWhitespace(step.output());
            }
            return host;
        });
    }

    private static boolean isProof(Step step) {
        return step.code().text().matches("psql .*SELECT .* FROM orders'");
    }

    private static List<String> withoutOwnValues(String yaml) {
        return yaml.replaceAll("(?<=root: )\\w+|(?<=port=)\\d+", "").lines().toList();
    }

    private ManualHost host() throws IOException {
        ManualHost host = new ManualHost(
                environment,
                Layout.PLAIN,
                Map.of("XDG_STATE_HOME", "/run/state", "PGDATA", DATA, "PGDATABASE", "postgres"));
        host.run("install -d -m 0700 -o postgres /etc/tidemark /backup/tidemark", "as root");
        return host;
    }

    /** Half of the orders are in the backup, and half only in the WAL. The recovery key leaves the host. */
    private static void setUp(ManualHost host) throws IOException {
        host.createCluster("archive_mode = on\n");
        host.ask("postgres", "CREATE DATABASE shop");
        host.ask("shop", "CREATE TABLE orders (id serial PRIMARY KEY, total int)");
        String sales = "INSERT INTO orders (total) SELECT 10 FROM generate_series(1, 50000)";
        host.ask("shop", sales);
        host.run("tidemark setup --yes --data-directory " + DATA + " --repository /backup/tidemark"
                + " --recovery-key /run/safe/recovery.key --set cluster.main.node=db1"
                + " --set backup.checkpoint=fast --set daemon.metrics=off");
        host.run("mv /run/safe /run/away");
        host.ask("shop", sales);
    }

    private static void archiveEverything(ManualHost host) {
        String segment = host.ask("postgres", "SELECT pg_walfile_name(pg_switch_wal())");
        host.await(
                "postgres", "SELECT last_archived_wal >= '" + segment + "' COLLATE \"C\" FROM pg_stat_archiver", "t");
    }
}
