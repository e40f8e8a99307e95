package io.tidemark.it.manual;

import static io.tidemark.it.manual.ManualHost.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.TestClock;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ManualHost.Layout;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the sessions that pages show with their output, each on a host that {@code setup} has prepared. The log has the whole output. */
@ExtendWith(TestEnvironment.Provided.class)
final class WholeRunsTest {
    private static final String EXPIRY = "docs/operate/expiry.md";
    private static final String KEYS = "docs/operate/keys.md";
    private static final String STOLEN_KEYS = "docs/operate/stolen-keys.md";
    private static final String SWITCHOVER = "docs/operate/switchover.md";
    private static final String UPGRADES = "docs/operate/upgrades.md";
    private static final String VERIFY = "docs/operate/verify.md";
    static final List<String> PAGES = List.of(EXPIRY, KEYS, STOLEN_KEYS, SWITCHOVER, UPGRADES, VERIFY);

    private static final String ORDERS = "SELECT count(*) FROM orders";

    private final TestEnvironment environment;

    WholeRunsTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @Test
    void expiry_withAShorterWindow_givesUpTheOldestBackup() throws IOException {
        TestClock clock = environment.clock();
        clock.reset();
        try (ManualHost host = host(clock.variables())) {
            setUp(host, "");
            for (int week = 0; week < 2; week++) {
                clock.passDays(7);
                sell(host);
                host.run("tidemark backup");
            }

            new ShownRun(Map.of()).follow(EXPIRY, step -> host);
        } finally {
            clock.reset();
        }
    }

    @Test
    void verify_findsADamagedByte_andRepairsIt() throws IOException {
        try (ManualHost host = host(Map.of())) {
            setUp(host, "--set repository.vault.directory=/srv/vault");

            new ShownRun(Map.of()).follow(VERIFY, step -> {
                if (step.code().comment().contains("ends with 4")) {
                    host.run("printf damage | dd bs=1 seek=100000 conv=notrunc"
                            + " of=$(find /backup/tidemark -path '*/pack/*' -type f -size +200k | sort | head -1)");
                }
                return host;
            });
        }
    }

    @Test
    void keys_getAPassphrase_andAreReplacedAfterATheft() throws IOException {
        try (ManualHost host = host(Map.of())) {
            setUp(host, "");
            host.program("sudo", "exec \"$@\"\n");
            host.program("systemctl", """
                    case $1 in
                        stop) exec tidemark daemon stop >/dev/null ;;
                        start) tidemark daemon >>$HOME/service.log 2>&1 &
                            until tidemark daemon status | grep -q 'as a service'; do kill -0 $! || exit 1; sleep 1; done ;;
                    esac
                    """);
            host.run(
                    "mv /run/away /run/safe && umask 077 && echo 'correct horse battery staple' > /run/safe/passphrase");
            String root = host.run("sed -n 's/^ *root: //p' /etc/tidemark/tidemark.yaml")
                    .output()
                    .strip();

            new ShownRun(Map.of("ROOT", root)).follow(KEYS, step -> host);

            assertThat(host.path("/run/safe/recovery.key")).content().contains("ENCRYPTED PRIVATE KEY");

            new ShownRun(Map.of()).follow(STOLEN_KEYS, step -> {
                if (step.code().text().endsWith("--finish")) {
                    host.ask("postgres", "INSERT INTO orders VALUES (0); SELECT pg_switch_wal()");
                }
                return host;
            });

            assertThat(host.path("/etc/tidemark/tidemark.yaml")).content().contains("window: 14d");
            host.run("rm -r /backup/tidemark/main /etc/tidemark/box.key");
            int port = ChildServer.freePort();
            host.run("tidemark restore --to /srv/copy --start --port " + port);
            assertThat(host.run("psql -XAt -p " + port + " -c '" + ORDERS + "'")
                            .output()
                            .strip())
                    .isEqualTo(host.ask("postgres", ORDERS));
        }
    }

    @Test
    void switchover_keepsEveryRow_andTheOldPrimaryFollows() throws IOException {
        try (ManualHost db1 = host(Map.of());
                ManualHost db2 = host(Map.of())) {
            setUp(db1, "");
            makeStandby(db1, db2);
            sell(db1);
            String orders = db1.ask("postgres", ORDERS);

            new ShownRun(Map.of("host=db2 user=replicator", "host=" + db2.path("/var/run/postgresql")))
                    .follow(SWITCHOVER, step -> {
                        if (step.code().text().startsWith("pg_ctl start")) {
                            takeOwnPaths(db1, db2, DATA + "/postgresql.auto.conf");
                        } else if (step.code().text().equals("tidemark check")) {
                            db2.await("postgres", "SELECT state FROM pg_stat_replication", "streaming");
                        }
                        return step.code().comment().contains("on db2") ? db2 : db1;
                    });

            assertThat(db2.ask("postgres", ORDERS)).isEqualTo(orders);
            sell(db2);
            db1.await("postgres", ORDERS, db2.ask("postgres", ORDERS));
        }
    }

    @Test
    void upgrade_toTheNextMajorVersion_endsWithItsFirstBackup() throws IOException {
        try (ManualHost host = host(Map.of())) {
            setUp(host, "");
            String orders = host.ask("postgres", ORDERS);
            String data = DATA.replace("17", "18");

            new ShownRun(Map.of()).follow(UPGRADES, step -> {
                if (step.code().text().contains("pg_ctl start")) {
                    host.write(
                            data + "/postgresql.auto.conf",
                            "listen_addresses = ''\nunix_socket_directories = '/var/run/postgresql'\n");
                }
                return host;
            });

            assertThat(host.ask("postgres", "SHOW server_version")).startsWith("18.");
            assertThat(host.ask("postgres", ORDERS)).isEqualTo(orders);
        }
    }

    private ManualHost host(Map<String, String> more) throws IOException {
        Map<String, String> variables = new HashMap<>(more);
        variables.putAll(Map.of("XDG_STATE_HOME", "/run/state", "PGDATA", DATA, "PGDATABASE", "postgres"));
        ManualHost host = new ManualHost(environment, Layout.PLAIN, variables);
        host.run("install -d -m 0700 -o postgres /etc/tidemark /backup/tidemark /backup/tidemark-new", "as root");
        return host;
    }

    /** The schedule is removed, so that no backup comes between the commands. The recovery key leaves the host. */
    private static void setUp(ManualHost host, String options) throws IOException {
        host.createCluster("archive_mode = on\n");
        host.ask("postgres", "CREATE TABLE orders AS SELECT generate_series(1, 100000) AS id");
        host.run("tidemark setup --yes --data-directory " + DATA + " --repository /backup/tidemark"
                + " --recovery-key /run/safe/recovery.key --set cluster.main.node=db1"
                + " --set backup.checkpoint=fast --set daemon.metrics=off " + options);
        host.run("tidemark config unset cluster.main.backup.schedule");
        host.run("mv /run/safe /run/away");
    }

    private static void sell(ManualHost host) {
        host.ask("postgres", "INSERT INTO orders SELECT generate_series(1, 1000)");
    }

    private static void makeStandby(ManualHost db1, ManualHost db2) {
        db2.run("cp -p " + db1.path("/etc/tidemark") + "/* /etc/tidemark && tidemark config set cluster.main.node=db2");
        takeOwnPaths(db2, db1, "/etc/tidemark/tidemark.yaml");
        db2.run("mkdir /var/lib/postgresql/17 && tidemark restore --to " + DATA + " --standby --primary host="
                + db1.path("/var/run/postgresql"));
        takeOwnPaths(db2, db1, DATA + "/postgresql.auto.conf");
        db2.run("pg_ctl start -l /run/server.log");
        db1.await("postgres", "SELECT state FROM pg_stat_replication", "streaming");
    }

    /** Real hosts have the same paths. Here a file from the other host needs new ones, except for the repository and the primary. */
    static void takeOwnPaths(ManualHost host, ManualHost other, String file) {
        host.run("sed -i -E '/primary_conninfo/!s,%s/(etc|var),%s/\\1,g' %s"
                .formatted(other.path("/run").getParent(), host.path("/run").getParent(), file));
    }
}
