package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A host that {@code setup} has configured gets a staging cluster by the commands that Tidemark prints. Then the administrator makes
 * mistakes. With pg_tde, only the server knows its key provider.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class FirstRefreshTest {
    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(121);
    private final int port = ChildServer.freePort();
    private final Product product;
    private @Nullable PyKmip kms;

    FirstRefreshTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment);
        product =
                cluster.product().withConfiguration(cluster.newDirectory("etc").resolve("tidemark.yaml"));
    }

    @AfterEach
    void close() {
        product.run("daemon", "stop");
        cluster.close();
        if (kms != null) {
            kms.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "key ring", "kms"})
    void twoPrintedCommands_makeStaging_andNoMistakeReplacesProduction(String keys) throws Exception {
        PostgresServer origin = setUp(keys);
        PostgresServer staging = cluster.serverOn("staging");

        String refused = run(2, "config", "set", "cluster.staging.data-directory=" + staging.dataDirectory());
        String add = printed(refused, "setup[^`\n]*--copy-of[^`\n]*").replace("port 5433", "port %d") + " --yes";
        assertThat(typed(8, add.formatted(origin.port()))).contains("port " + origin.port(), "cluster main");
        String refresh = printed(typed(0, add.formatted(port)), "restore[^\n#]*--become[^\n#]*");
        String said = typed(0, refresh + " --verbose");
        run(0, "backup", "--cluster=staging", "--checkpoint=fast");
        try (Connection session = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
            ledger.branchAt(ledger.last().number(), 101).adopt(session);
            if (!keys.equals("plain")) {
                assertThat(said).doesNotContain("uses none of them").contains("do not remove it");
                assertThat(
                                Cluster.texts(
                                        session,
                                        "SELECT key_name FROM pg_tde_key_info() UNION SELECT key_name FROM pg_tde_server_key_info()"))
                        .containsExactly("staging");
            }
            Cluster.archiveEverything(session);
        }
        staging.stop();
        origin.stop();

        assertThat(typed(8, refresh + " --port " + origin.port())).contains("cluster main");
        String swapped = refresh.replace("--cluster main --become staging", "--cluster staging --become main")
                .replace(":staging", ":main");
        assertThat(typed(8, swapped)).contains("no refresh has made", "--yes");
        assertThat(cluster.recovered(origin)).isEqualTo(ledger.last().state());
        typed(0, refresh);
    }

    @Test
    void service_waitsForStagingsServer_andThePrintedBackupWaitsForTheService() throws Exception {
        setUp("plain");
        PostgresServer staging = cluster.serverOn("staging");
        String said = run(
                0,
                "setup",
                "--cluster=staging",
                "--copy-of=main",
                "--yes",
                "--port=" + port,
                "--data-directory=" + staging.dataDirectory());
        Programs.Running service = cluster.watch(product.start(
                "daemon", "--set=daemon.metrics=off", "--set=backup.checkpoint=fast", "--set=backup.max-rate=4MiB"));
        Cluster.await(staging, () -> product.run("daemon", "status").output().contains("as a service"), "a service");

        typed(0, "unset TIDEMARK_CONFIG; " + printed(said, "restore[^\n#]*--become[^\n#]*"));
        try (Connection session = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
            Cluster.await(
                    session,
                    "SELECT count(*) > 0 FROM pg_stat_activity WHERE backend_type = 'walsender' OR query LIKE 'SELECT%pg_backup_start%'"
                            + " AND pid <> pg_backend_pid()",
                    "the service has begun a backup");
        }
        assertThat(typed(
                        0,
                        "unset TIDEMARK_CONFIG; " + printed(said, "backup [^\n#]*staging[^\n#]*")
                                + " --checkpoint=fast"))
                .contains("begins after it");

        service.process().destroy();
        assertThat(service.outcome(Duration.ofMinutes(1)).said()).doesNotContain("TM-SCH-003", "ERROR");
        staging.stop();
    }

    private PostgresServer setUp(String keys) throws Exception {
        cluster.giveDirectory();
        var unused = keys.equals("plain") ? cluster.withoutPgTde() : cluster.withPgTde();
        PostgresServer origin = cluster.newServer(Map.of(
                "listen_addresses", "127.0.0.1", "unix_socket_directories", "", "archive_command", "", "fsync", "on"));
        origin.start();
        try (Connection session = origin.connect()) {
            if (keys.equals("kms")) {
                kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                PgTde.addProvider(session, "fortress", cluster.withKeyAt(kms, "alice", "unused"), kms);
                PgTde.rotate(session, "production", "fortress");
            }
            ledger.create(session);
            run(
                    0,
                    "setup",
                    "--yes",
                    "--recovery-key=" + cluster.directory().resolve("safe"),
                    "--repository=" + cluster.newDirectory("backups"),
                    "--data-directory=" + origin.dataDirectory(),
                    "--connection=" + cluster.connection(origin),
                    "--set=keys.memory=" + cluster.directory().resolve("state"));
            ledger.write(session, 10);
            Cluster.archiveEverything(session);
        }
        return origin;
    }

    private static String printed(String said, String pattern) {
        Matcher command = Pattern.compile("tidemark " + pattern).matcher(said);
        assertThat(command.find()).as(said).isTrue();
        return command.group().strip();
    }

    private String typed(int exit, String line) {
        String path = product.launcher().getParent() + ":" + cluster.postgres(cluster.major()) + "/bin:/usr/bin:/bin";
        return said(
                exit,
                cluster.programs()
                        .with(Map.of(
                                "PATH",
                                path,
                                "TIDEMARK_CONFIG",
                                product.configuration().toString()))
                        .run(List.of("sh", "-ec", line), cluster.directory(), Duration.ofMinutes(5)));
    }

    private String run(int exit, String verb, String... words) {
        return said(exit, product.run(verb, words));
    }

    private static String said(int exit, Programs.Outcome outcome) {
        System.out.println(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        return outcome.said();
    }
}
