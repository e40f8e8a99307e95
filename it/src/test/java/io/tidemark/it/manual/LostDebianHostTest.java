package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster of Debian's own tools loses its host twice: the data directory, and all that PostgreSQL and Tidemark have in {@code /etc}. */
@ExtendWith(TestEnvironment.Provided.class)
final class LostDebianHostTest {
    private static final String SETTINGS =
            "SELECT name || '=' || setting FROM pg_settings WHERE name !~ '^(recovery_|restore_command)' ORDER BY name";

    private Programs programs;
    private Path root;

    @Test
    void sheetOfTheFirstDay_bringsBackRowsSettingsLoginsAndProtection(TestEnvironment environment) throws IOException {
        assumeTrue(
                Files.isExecutable(Path.of("/usr/bin/pg_createcluster")),
                "needs: pg_createcluster, of Debian's package postgresql");
        root = environment.scratch().given(environment.nextName());
        programs = environment
                .programs()
                .with(environment.warmJava())
                .with(Map.of(
                        "PATH",
                        environment.product().launcher().getParent() + ":/usr/bin:/bin",
                        "HOME",
                        root.toString(),
                        "PGHOST",
                        root.toString(),
                        "PGPORT",
                        "53099",
                        "PGDATABASE",
                        "postgres",
                        "PG_CLUSTER_CONF_ROOT",
                        root + "/etc",
                        "TIDEMARK_CONFIG",
                        root + "/host/tidemark.yaml",
                        "TIDEMARK_KEYS__MEMORY",
                        root + "/host/state",
                        "TIDEMARK_DAEMON__START",
                        "never"));
        String version = sh("ls /usr/lib/postgresql/*/bin/postgres | cut -d/ -f5 | sort -n | tail -1")
                .strip();
        String cluster = version + " main";
        String data = root + "/lib/" + version + "/main";
        String etc = root + "/etc/" + version + "/main";
        try (LostHost host = new LostHost(() -> programs, root, root.resolve("host"))) {
            String sheet = create(cluster, data, etc, host);
            String settings = sh("psql -XAt -c \"" + SETTINGS + "\"");
            assertThat(sheet).containsPattern("(?m)^backup ").doesNotContain("not included");
            sh("psql -X -c 'INSERT INTO t VALUES (2)'");
            archive();
            sh("tidemark rehearse --scratch . --amcheck off --sql 'SELECT count(*) >= 0 FROM pg_stat_statements'");
            assertThat(sheet).contains("PostgreSQL " + version + " without pg_tde, in " + data);
            String takeOver = LostHost.restores(sheet).get(1).replace("/PATH/", root + "/safe/");
            assertThat(host.ended(8, takeOver.replace(data, root + "/other") + " --yes --port 53098"))
                    .contains("a primary of this cluster runs on this host");

            for (int rows = 3; rows <= 4; rows++) {
                // The old cluster stands in for the empty one of the package.
                sh(LostHost.line("pg_dropcluster .*", sheet));
                // Debian's own directory for logs is closed to the user of this test.
                sh("rm -rf lib etc/* host/* && mkdir -p %s && ln -s $HOME/server.log %<s/log".formatted(etc));
                passJava(etc);
                assertThat(host.ended(2, takeOver)).contains("IT MAY STILL BE RUNNING", "asks first");
                assertThat(Path.of(data)).doesNotExist();
                if (rows == 4) {
                    // This leaves what a kill before the start of the server leaves.
                    sh("mkdir -p lib/" + version);
                    host.must(takeOver.replace("--take-over", "--same-cluster --with-config"));
                }
                assertThat(host.must(takeOver + " --yes"))
                        .contains("its output goes to " + etc + "/log", "tidemark setup --adopt")
                        .doesNotContain("ALTER SYSTEM RESET max_connections");
                host.adopt(sheet, data);

                assertThat(sh("pg_lsclusters")).contains("online", data);
                assertThat(sh("psql -XAt -c \"" + SETTINGS + "\"")).isEqualTo(settings);
                assertThat(
                                sh(
                                        "PGPASSWORD=right psql -XAt -U app -c 'INSERT INTO t VALUES (3)' -c 'SELECT count(*) FROM t'"))
                        .contains(rows + "\n");
                sh("! PGPASSWORD=wrong psql -X -U app -c SELECT");
                host.requireProtection();
                archive();
            }

            sh("pg_ctlcluster " + cluster + " stop && tidemark restore --in-place --start");
            assertThat(sh("psql -XAt -c 'SELECT count(*) FROM t'")).isEqualTo("4\n");
            assertThat(Path.of(data, "postgresql.auto.conf")).content().doesNotContain("max_connections");

            copyBeside(version);
        } finally {
            programs.run(
                    List.of("sh", "-c", "pg_ctlcluster " + version + " copy stop -m immediate"),
                    root,
                    Duration.ofMinutes(1));
            programs.run(
                    List.of("sh", "-c", "pg_ctlcluster " + cluster + " stop -m immediate"),
                    root,
                    Duration.ofMinutes(1));
        }
    }

    /** The stopped cluster {@code other} has the usual port of copies, and the origin's port is also in its postgresql.auto.conf. */
    private void copyBeside(String version) {
        sh("""
                mkdir etc/%1$s/other etc/%1$s/copy && ln -s $HOME/copy.log etc/%1$s/copy/log
                echo 'port = 5433' > etc/%1$s/other/postgresql.conf
                psql -X -c 'ALTER SYSTEM SET port = 53099'
                tidemark backup
                """.formatted(version));
        passJava("etc/" + version + "/copy");
        Path data = root.resolve("lib/" + version + "/copy");
        Path etc = root.resolve("etc/" + version + "/copy");
        String restore = "tidemark restore --with-config --start --to " + data;

        String refused = sh(restore + " --port 53098 2>&1 || echo exit $?");
        assertThat(refused).contains("--port has no meaning here", "exit 2");
        assertThat(data).doesNotExist();
        assertThat(etc.resolve("postgresql.conf")).doesNotExist();

        String said = sh(restore);
        String port = sh("sed -n 4p " + data + "/postmaster.pid").strip();
        assertThat(port).isNotIn("5433", "53099");
        assertThat(said).contains("the copy gets port " + port).doesNotContain("data_directory");
        assertThat(etc.resolve("start.conf")).content().endsWith("\nmanual\n");
        assertThat(sh("psql -XAt -p " + port + " -c 'SELECT count(*) FROM t'")).isEqualTo("4\n");

        // The same command finds its own files, and leaves the administrator's choice alone.
        sh("pg_ctlcluster %s copy stop && rm -r %s && echo auto > %s/start.conf".formatted(version, data, etc));
        assertThat(sh("tidemark restore --with-config --dry-run --to " + data))
                .contains("the copy gets port " + port, "starts it at boot");
    }

    /** Returns the recovery sheet. */
    private String create(String cluster, String data, String etc, LostHost host) {
        sh("""
                mkdir etc host safe
                pg_createcluster %1$s -d %2$s -s $HOME -l $HOME/server.log -p 53099 -- -k -N
                cat > %3$s/conf.d/site.conf <<END
                listen_addresses = ''
                ssl = off
                max_connections = 150
                shared_preload_libraries = 'pg_stat_statements'
                archive_mode = on
                END
                sed -i '1i local all app scram-sha-256' %3$s/pg_hba.conf
                echo "TIDEMARK_JAVA = '$TIDEMARK_JAVA'" > %3$s/environment
                pg_ctlcluster %1$s start
                psql -X -c "CREATE EXTENSION pg_stat_statements; CREATE ROLE app LOGIN PASSWORD 'right'; CREATE TABLE t AS SELECT 1 AS n; GRANT ALL ON t TO app"
                """.formatted(cluster, data, etc));
        host.writeSecret();
        return host.must(
                "tidemark setup --repository $HOME/repository --recovery-key $HOME/safe --yes --data-directory " + data
                        + " --set keys.memory=$HOME/host/state --set daemon.start=never" + host.protection());
    }

    /** The server gets only the variables of this file. Without this one, each call of restore_command would start Java. */
    private void passJava(String etc) {
        sh("echo \"TIDEMARK_JAVA = '$TIDEMARK_JAVA'\" > " + etc + "/environment");
    }

    private void archive() {
        sh("""
                last=$(psql -XAt -c 'SELECT pg_walfile_name(pg_switch_wal())')
                until [ "$(psql -XAt -c "SELECT last_archived_wal >= '$last' FROM pg_stat_archiver")" = t ]; do sleep 0.2; done
                """);
    }

    private String sh(String script) {
        Programs.Outcome outcome = programs.run(List.of("sh", "-ec", script), root, Duration.ofMinutes(5));
        assertThat(outcome.exit()).as(script + "\n" + outcome.said()).isZero();
        return outcome.output();
    }
}
