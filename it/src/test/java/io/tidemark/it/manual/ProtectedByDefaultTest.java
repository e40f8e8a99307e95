package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A site that has only run {@code setup}. */
@ExtendWith(TestEnvironment.Provided.class)
final class ProtectedByDefaultTest {

    private final Cluster cluster;
    private final Path etc;
    private final Path backups;
    private final PostgresServer server;

    ProtectedByDefaultTest(TestEnvironment environment) {

        cluster = Cluster.of(environment);
        etc = cluster.newDirectory("etc");
        backups = cluster.newDirectory("backups");
        server = cluster.newServer(
                Map.of(
                        "fsync",
                        "on",
                        "archive_command",
                        "",
                        "unix_socket_directories",
                        cluster.newDirectory("run").toString()),
                "--wal-segsize=1");
    }

    @BeforeEach
    void start() throws IOException {
        Path rules = server.dataDirectory().resolve("pg_hba.conf");
        Files.writeString(rules, "local all,replication all trust\n" + Files.readString(rules));
        server.start();
    }

    @AfterEach
    void cleanUp() {
        run("daemon stop");
        cluster.close();
    }

    @Test
    void damagedSegment_isFoundByTheService_whenItsScheduledBackupIsThere() throws Exception {
        assertThat(setUp("--set=cluster.main.rehearse.directory=/var/tmp"))
                .contains("rehearsal", "each Sunday", "on the file system of the data directory");
        assertThat(etc.resolve("tidemark.yaml")).content().contains("schedule: '0 5 * * sun'");
        try (Connection session = server.connect()) {
            new Ledger(135).create(session);
            Cluster.archiveEverything(session);
            Cluster.text(
                    session,
                    "SELECT pg_logical_emit_message(true, 'x', string_agg(md5(i::text), '')) FROM generate_series(1, 20000) i");
            String segment = Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())");
            Cluster.archiveEverything(session);
            damage(segment);
        }
        assertThat(run("info").output()).doesNotContain("repository-damaged");

        Programs.Running service =
                product().start("daemon", "--set=daemon.metrics=off", "--set=backup.checkpoint=fast");
        Cluster.await(
                server, () -> run("daemon status").output().contains("is corrupt"), "the service has found the damage");

        assertThat(run("info").output()).startsWith("main: FAIL").contains("repository-damaged");
        assertThat(run("info --json").output())
                .as("no rehearsal for a Sunday before the setup")
                .contains("\"lastRehearsal\":null");
        run("daemon stop");
        assertThat(service.outcome(Duration.ofMinutes(1)).errors()).contains("job=verify");
    }

    @Test
    void check_failsForAClusterWithoutABackup_butNotForStagingThatWaits() throws Exception {
        assertThat(setUp("--set=cluster.main.rehearse.directory=/proc"))
                .containsPattern("(?m)^rehearsal +none is scheduled");
        assertThat(etc.resolve("tidemark.yaml")).content().doesNotContain("sun");
        must("config unset cluster.main.backup.schedule");
        must("setup --yes --cluster staging --copy-of main --port 1 --data-directory "
                + cluster.directory().resolve("staging"));

        assertThat(must("check")).contains("\nmain: ", "\nstaging: WARN", "has no server yet");

        try (Stream<Path> systems = Files.list(backups.resolve("main"))) {
            for (Path system : systems.toList()) {
                ScratchDirectory.delete(system.resolve("backup"));
            }
        }
        Programs.Outcome checked = run("check");
        assertThat(checked.exit()).as(checked.said()).isEqualTo(8);
        assertThat(checked.output()).containsPattern("FAIL +restore .*\\[no-backup]");
    }

    private String setUp(String option) {
        return must("setup --yes --repository " + backups + " --recovery-key " + cluster.newDirectory("recovery")
                + " --data-directory " + server.dataDirectory() + " --set daemon.start=never --set keys.memory="
                + cluster.directory().resolve("state") + " " + option);
    }

    private void damage(String segment) throws IOException {
        try (Stream<Path> all = Files.walk(backups)) {
            Path object = all.filter(file -> file.endsWith(segment)).findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(object);
            bytes[bytes.length / 2] ^= 1;
            Files.write(object, bytes);
        }
    }

    private String must(String line) {
        Programs.Outcome outcome = run(line);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome.output();
    }

    private Programs.Outcome run(String line) {
        String[] words = line.split(" ", -1);
        return product().run(words[0], Arrays.copyOfRange(words, 1, words.length));
    }

    private Product product() {
        return cluster.product()
                .with(cluster.programs().with(Map.of("PGUSER", "postgres")))
                .withConfiguration(etc.resolve("tidemark.yaml"));
    }
}
