package io.tidemark.it.restore;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore over a cluster keeps that cluster's configuration. With {@code -Dtidemark.pg_tde} the server is encrypted. */
@ExtendWith(TestEnvironment.Provided.class)
final class TodaysConfigurationTest {
    private static final String CLOSED = "host all intern all reject\n";

    private final Cluster cluster;
    private PostgresServer server;
    private Path data;

    TodaysConfigurationTest(TestEnvironment environment) {
        cluster = System.getProperty("tidemark.pg_tde") == null
                ? Cluster.of(environment)
                : Cluster.encrypted(environment);
    }

    /** The backup is from the weeks in which another tool archived too. */
    @BeforeEach
    void backUp() throws Exception {
        cluster.giveDirectory();
        cluster.initRepositories();
        server = cluster.newServer(Map.of("listen_addresses", "127.0.0.1", "include_dir", "conf.d"));
        data = server.dataDirectory();
        cluster.programs().account().give(Files.createDirectory(data.resolve("conf.d")));
        write("conf.d/old.conf", "work_mem = '7MB'\n");
        write("server.crt", "expired");
        write("server.log", "before the backup\n");
        Path tool = cluster.newFile("pgbackrest", new byte[0]);
        server.start();
        try (Connection session = server.connect()) {
            archiveBy(session, "sh " + tool + " && " + cluster.product().archiveCommand());
            execute(session, "CREATE ROLE intern LOGIN; CREATE TABLE orders AS SELECT 1 AS id");
            cluster.backup(server);
            archiveBy(session, cluster.product().archiveCommand());
            Cluster.archiveEverything(session);
        }
        server.stop();
        Files.delete(tool);
        Files.delete(data.resolve("conf.d/old.conf"));
        write("conf.d/new.conf", "temp_buffers = '9MB'\n");
        write("pg_hba.conf", CLOSED + Files.readString(data.resolve("pg_hba.conf")));
        write("server.crt", "renewed");
        write("server.log", "before the backup\nthe accident\n");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void write(String name, String text) throws IOException {
        cluster.programs().account().give(Files.writeString(data.resolve(name), text));
    }

    private static void archiveBy(Connection session, String command) throws SQLException {
        execute(session, "ALTER SYSTEM SET archive_command = $$" + command + "$$");
        execute(session, "SELECT pg_reload_conf()");
    }

    private Programs.Outcome started(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--to", data.toString(), "--start", "--port", Integer.toString(server.choosePort())));
        words.addAll(List.of("--set", "cluster.prod.connection=" + cluster.connection(server)));
        words.add("--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"));
        return cluster.product().run("restore", words.toArray(String[]::new));
    }

    private void requireTodays(Programs.Outcome restore) throws SQLException {
        assertThat(restore.exit()).as(restore.said()).isZero();
        assertThat(restore.said()).contains("archiving   works");
        try (Connection session = server.connect()) {
            assertThat(text(session, "SELECT auth_method FROM pg_hba_file_rules WHERE user_name = '{intern}'"))
                    .isEqualTo("reject");
            assertThat(text(session, "SELECT current_setting('work_mem') || current_setting('temp_buffers')"))
                    .isEqualTo("4MB9MB");
            assertThat(text(session, "SELECT count(*) FROM orders")).isEqualTo("1");
        }
        assertThat(data.resolve("server.crt")).hasContent("renewed");
    }

    @Test
    void inPlace_keepsRulesIncludesCertificatesAndArchiving_unlessTheBackupsAreAskedFor() throws Exception {
        requireTodays(started("--in-place"));

        server.stop();
        Programs.Outcome asked = started("--in-place", "--config-of-backup");
        assertThat(asked.exit()).as(asked.said()).isEqualTo(7);
        assertThat(asked.said()).contains("archive_command fails");
        assertThat(data.resolve("pg_hba.conf")).content().doesNotContain(CLOSED);
    }

    @Test
    void delta_keepsThemToo_andTheLog() throws Exception {
        requireTodays(started("--delta", "--same-cluster"));

        assertThat(data.resolve("server.log")).content().contains("the accident");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--in-place", "--same-cluster"})
    void lostDirectory_getsThoseOfTheNewestBackup_whateverTheTargetIs(String way) throws Exception {
        server.start();
        try (Connection session = server.connect()) {
            execute(session, "SELECT pg_create_restore_point('early')");
            execute(session, "ALTER SYSTEM SET statement_timeout = '77s'");
            cluster.backup(server);
        }
        server.stop();
        // An earlier restore has left this, with older files than the newest backup has.
        Path renamed = Files.move(data, data.resolveSibling("data.old-20200101T000000Z"));
        Files.writeString(renamed.resolve("pg_hba.conf"), "host all all all trust\n");

        Programs.Outcome restore = started(way, "--name=early");

        assertThat(restore.said().replaceAll("\\s+", " "))
                .containsPattern("the configuration is the newest one, from backup \\S+ of 20")
                .contains("pg_hba.conf, statement_timeout, temp_buffers, work_mem")
                .doesNotContain("today's");
        // TLS is off, so the certificate is no part of the configuration.
        write("server.crt", "renewed");
        requireTodays(restore);
    }

    @Test
    void withItsFilesElsewhere_productionKeepsWhatAlterSystemHasSet() throws Exception {
        Path etc = cluster.newDirectory("etc");
        for (String name : List.of("postgresql.conf", "pg_hba.conf", "conf.d")) {
            Files.move(data.resolve(name), etc.resolve(name));
        }
        Path file = etc.resolve("postgresql.conf");
        Files.writeString(file, "hba_file = '" + etc + "/pg_hba.conf'\n", StandardOpenOption.APPEND);
        write(
                "postmaster.opts",
                Files.readString(data.resolve("postmaster.opts")).strip() + " \"-c\" \"config_file=" + file + "\"\n");

        requireTodays(started("--in-place"));
    }

    @Test
    void copyInTheClustersOwnDirectory_mustBeAskedFor_andArchivesAgainAsProduction() throws Exception {
        Programs.Outcome refused = started("--delta");
        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.said()).contains("--same-cluster", "--as-copy");
        server.start();
        cluster.backup(server);
        server.stop();

        assertThat(started("--delta", "--as-copy").exit()).isZero();
        server.stop();
        requireTodays(started("--delta", "--same-cluster", "--without-old-wal"));
    }
}
