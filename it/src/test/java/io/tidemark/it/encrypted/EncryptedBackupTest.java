package io.tidemark.it.encrypted;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Backups of a server whose data directory has files from pg_tde. This PostgreSQL has no pg_tde, and neither opens nor needs
 * these files. But it sends every file of its data directory, as a server with pg_tde does.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class EncryptedBackupTest {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final TdeSet SET = TdeSet.bundled("basic");
    /**
     * The number of relations in the sample files that have a key and a main or initialisation fork: a sequence, and an index
     * of an unlogged table.
     */
    private static final int RELATIONS = 2;

    private final Cluster cluster;
    private PostgresServer server;

    EncryptedBackupTest(TestEnvironment environment) {
        cluster = Cluster.of(environment).withoutPgTde();
        server = cluster.serverOn("data");
    }

    @BeforeAll
    void lay() throws Exception {
        Path ring = cluster.newFile("keyring.per", SET.file("keyring.per"));
        cluster.withKeys("""
                keys:
                  provider:
                    box: { file: %1$s/box.key }
                    ring: { file: %2$s }
                  recipients:
                    - { provider: box }
                """.formatted(cluster.directory(), ring));
        cluster.initRepositories();
        server = cluster.newServer(Map.of());
        cluster.newDirectory("data/pg_tde");
        for (String name : SET.names("pg_tde")) {
            // The server writes plain WAL, so it must have no WAL keys.
            if (!name.equals("wal_keys")) {
                cluster.newFile("data/pg_tde/" + name, SET.keyFile(name));
            }
        }
        for (String name : SET.names("rel")) {
            cluster.newFile("data/base/5/" + name, SET.file("rel/" + name));
        }
        // A dropped database has left this file, which no backup may try to open.
        cluster.newFile("data/pg_tde/16500_keys", new byte[100]);
        server.start();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void backup_withTheDataDirectoryHere_decryptsRelations() {
        assertOpened(report(cluster.backup(server, options())));
    }

    @Test
    void backup_ofARemoteServer_readsTheKeysThroughSql() {
        assertOpened(report(cluster.backup(
                server,
                options(
                        "--set",
                        "cluster.prod.data-directory=/srv/elsewhere",
                        "--set",
                        "cluster.prod.node=elsewhere"))));
    }

    @Test
    void backup_withoutAccessToTheKeys_saysWhichGrantsAreMissing() throws Exception {
        Path password = cluster.newFile("copier.pgpass", "127.0.0.1:*:*:copier:scratch\n".getBytes(US_ASCII));
        String connection = cluster.connection(server)
                .replaceFirst("user=\\S+", "user=copier dbname=postgres")
                .replaceFirst("passfile=.*", "passfile=" + password);
        String[] options = options(
                "--set",
                "cluster.prod.data-directory=/srv/elsewhere",
                "--set",
                "cluster.prod.node=elsewhere",
                "--set",
                "cluster.prod.connection=" + connection);
        try (Connection session = server.connect()) {
            Cluster.execute(
                    session, "CREATE ROLE copier LOGIN REPLICATION PASSWORD 'scratch' IN ROLE pg_read_all_settings");

            Programs.Outcome refused = cluster.startBackup(server, options).outcome(LIMIT);
            assertThat(refused.exit()).as(refused.said()).isEqualTo(7);
            assertThat(refused.errors())
                    .contains("permission denied for function", "grant execute on function pg_catalog.pg_ls_dir");

            Cluster.execute(
                    session,
                    "GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),"
                            + " pg_read_binary_file(text, bigint, bigint, boolean) TO copier");
            assertOpened(report(cluster.backup(server, options)));
        }
    }

    private static void assertOpened(JsonObject report) {
        JsonObject encryption = report.getAsJsonObject("encryption");
        assertThat(encryption.get("openedRelations").getAsInt())
                .as(report.toString())
                .isEqualTo(RELATIONS);
        assertThat(encryption.get("asFoundFiles").getAsInt()).isZero();
        assertThat(encryption.getAsJsonObject("principalKeys").keySet()).contains("5_keys");
        assertThat(report.get("badBlocks").getAsInt()).isZero();
    }

    private static JsonObject report(Programs.Outcome backup) {
        return JsonParser.parseString(backup.output()).getAsJsonObject();
    }

    private static String[] options(String... more) {
        List<String> all = new ArrayList<>(List.of("--json", "--set", "cluster.prod.tde.providers.lab=ring"));
        all.addAll(List.of(more));
        return all.toArray(String[]::new);
    }
}
