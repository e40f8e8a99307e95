package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code backup.exclude}. With {@code -Dtidemark.encrypted=true}, the server has pg_tde. */
@ExtendWith(TestEnvironment.Provided.class)
final class ExclusionsTest {
    private static final String SETTING = "--set=cluster.prod.backup.exclude=";
    private static final String EXCLUDED = SETTING + "log/,dumps/nightly.sql,core";

    private final Ledger ledger = new Ledger(106_003);

    @Test
    void excludedPaths_areInNoBackup_howeverItReads_andTheCopyIsSound(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of("logging_collector", "on", "log_statement", "all"));
            cluster.newDirectory("data/dumps");
            cluster.newFile("data/dumps/nightly.sql", new byte[3 << 20]);
            cluster.newFile("data/dumps/nightly.sql.txt", new byte[10]);
            server.start();
            cluster.newDirectory("data/log/old");
            cluster.newFile("data/log/old/für \"uns\".log", new byte[100]);
            try (Connection session = server.connect()) {
                ledger.create(session);
                ledger.write(session, 3);
            }
            cluster.backup(server);
            assertThat(cluster.restore("whole", "--immediate").dataDirectory().resolve("log/old"))
                    .isNotEmptyDirectory();

            for (String way : List.of("files", "connection")) {
                assertThat(cluster.backup(server, EXCLUDED, "--read", way).output())
                        .contains("excluded      log\n");
                PostgresServer copy = cluster.restore(way, "--immediate");
                requireLeftOut(copy);
                Programs.Outcome verified = cluster.programs()
                        .run(
                                List.of(
                                        cluster.clients()
                                                .resolve("pg_verifybackup")
                                                .toString(),
                                        "--no-parse-wal",
                                        copy.dataDirectory().toString()),
                                cluster.directory(),
                                Duration.ofMinutes(1));
                assertThat(verified.said()).doesNotContain("not on disk", "could not parse", "manifest checksum");
                assertThat(cluster.recovered(copy)).isEqualTo(ledger.last().state());
            }

            server.stop();
            cluster.run("backup", "--from-directory", server.dataDirectory().toString(), EXCLUDED);
            requireLeftOut(cluster.restore("stopped", "--immediate"));
            cluster.run("verify", "--deep");
        }
    }

    private static void requireLeftOut(PostgresServer copy) {
        assertThat(copy.dataDirectory().resolve("log")).isEmptyDirectory();
        assertThat(copy.dataDirectory().resolve("dumps/nightly.sql")).doesNotExist();
        assertThat(copy.dataDirectory().resolve("dumps/nightly.sql.txt")).hasSize(10);
    }

    @Test
    void whatTheServerNeeds_cannotBeExcluded(TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of("ssl_ca_file", "tls/ca.crt"));
            Path data = server.dataDirectory();
            cluster.newDirectory("data/site");
            cluster.newFile("data/site/memory.conf", "work_mem = 8MB\n".getBytes(StandardCharsets.UTF_8));
            Files.writeString(data.resolve("postgresql.conf"), "include_dir = 'site'\n", StandardOpenOption.APPEND);
            server.start();
            List<String> needed = new ArrayList<>(List.of("site", "site/memory.conf", "tls", "disks"));
            try (Connection session = server.connect()) {
                cluster.newDirectory("data/disks");
                Cluster.execute(
                        session, "CREATE TABLESPACE fast LOCATION '" + cluster.newDirectory("data/disks/fast") + "'");
                if (cluster.isEncrypted()) {
                    Cluster.execute(session, "SELECT pg_tde_add_global_key_provider_file('inside', 'ring')");
                    needed.add("ring");
                }
            }
            String connection = "--set=cluster.prod.connection=" + cluster.connection(server);
            for (String path : needed) {
                for (String way : List.of("files", "connection")) {
                    assertThat(cluster.fails(
                                    8, "backup", connection, "--checkpoint=fast", "--read=" + way, SETTING + path))
                            .contains("backup.exclude names " + path + ", but a restored server needs");
                }
            }
            for (String path : List.of(
                    "pg_wal", "base/5", "./pg_tde/", "pg_logical", "log/../global", ".", "*.log", data + "/log")) {
                assertThat(cluster.fails(2, "backup", connection, SETTING + path))
                        .contains("backup.exclude");
            }
            server.stop();
            Path file = cluster.newFile(
                    "other.yaml",
                    ("cluster: { prod: { data-directory: " + data + " } }\n").getBytes(StandardCharsets.UTF_8));
            for (String path : needed) {
                cluster.fails(8, "backup", "--from-directory", data.toString(), SETTING + path);
                assertThat(cluster.productWith(file.getFileName().toString(), Files.readString(file))
                                .run("config", "set", "cluster.prod.backup.exclude=" + path)
                                .said())
                        .contains("a restored server needs");
            }
            assertThat(cluster.run("info", "--json").output()).doesNotContain("\"complete\"");
        }
    }
}
