package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.ConcurrentLoad;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backups that read the files of a running server directly, instead of through the replication protocol. The server is under
 * load, and the server or the backup is killed.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class ServerFilesBackupTest {
    private static final long SEED = 17_023;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String FROM_FILES = "from the server's files";
    private static final String HELD = "SELECT count(*) FROM pg_stat_activity WHERE pid <> pg_backend_pid()"
            + " AND (query LIKE 'select pg_backup_start(%' OR query LIKE '%from pg_backup_stop(%' OR query = 'select 1')";
    private static final Pattern LISTED =
            Pattern.compile("\"Path\": \"([^\"]+)\", \"Size\": ([0-9]+), .*\"Checksum\": \"([0-9a-f]{8})\"");

    private final TestEnvironment environment;
    private final Ledger ledger = new Ledger(SEED);

    ServerFilesBackupTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 17})
    void backupUnderLoad_isRestoredAsItsManifestSays(int postgres) throws Exception {
        try (Cluster cluster = new Cluster(environment, postgres, List.of("local"))) {
            PostgresServer server = started(cluster, "--waldir=" + cluster.newDirectory("wal"));
            Path tablespace = cluster.newDirectory("fast disk, 100%");
            try (Connection session = server.connect()) {
                Cluster.execute(session, "CREATE TABLESPACE fast LOCATION '" + tablespace + "'");
                Cluster.execute(session, "ALTER TABLE account SET TABLESPACE fast");
                Cluster.execute(session, "CREATE UNLOGGED TABLE gone AS SELECT generate_series(1, 9000) AS i");
            }

            Programs.Outcome backup;
            try (ConcurrentLoad load = ConcurrentLoad.on(server, ledger, SEED)) {
                backup = cluster.backup(server, "--set", "limits.upload=16MiB");
            }

            assertThat(backup.output()).contains(FROM_FILES);
            try (Connection session = server.connect()) {
                ledger.write(session, 20);
                Cluster.archiveEverything(session);
            }
            PostgresServer restored = cluster.restore(
                    "restored", "--latest", "--tablespace-map", tablespace + "=" + cluster.newDirectory("other disk"));
            // A restore writes pg_tde's key files anew.
            assertThat(differing(restored.dataDirectory())).allMatch(file -> file.matches("pg_tde/.*_keys"));
            restored.start();
            try (Connection session = restored.connect()) {
                Cluster.awaitPromotion(session);
                IntegrityCheck.check(session);
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
                assertThat(Cluster.text(session, "SELECT count(*) FROM gone")).isEqualTo("0");
            }
        }
    }

    @Test
    void killedBackup_leavesNoManifest_andFreesTheServer() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = started(cluster);

            Programs.Running first = slow(cluster, server);
            try (Connection session = server.connect()) {
                assertThat(Cluster.text(session, HELD.replace("count(*)", "count(pg_terminate_backend(pid))")))
                        .as("sessions that were ended")
                        .isNotEqualTo("0");
            }
            assertThat(first.outcome(LIMIT).exit()).isEqualTo(7);

            Programs.Running second = slow(cluster, server);
            second.killNow();
            assertThat(second.outcome(LIMIT).exit()).isNotZero();
            try (Connection session = server.connect()) {
                Cluster.await(session, HELD.replace("count(*)", "count(*) = 0"), "the server holds no backup");
            }

            Programs.Running third = slow(cluster, server);
            server.stopAtOnce();
            assertThat(third.outcome(LIMIT).exit()).isEqualTo(7);

            assertThat(manifests(cluster)).isZero();
            server.start();
            assertThat(cluster.backup(server).output()).contains(FROM_FILES);
            assertThat(manifests(cluster)).isEqualTo(1);
        }
    }

    @Test
    void backup_withoutThePrivilege_usesTheReplicationProtocolInstead() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer server = started(cluster, "--no-sync");
            try (Connection session = server.connect()) {
                Cluster.execute(session, "CREATE ROLE weak LOGIN REPLICATION PASSWORD 'weak'");
                Cluster.execute(session, "GRANT pg_monitor TO weak");
            }
            Path password = cluster.newFile("weak", "127.0.0.1:*:*:weak:weak\n".getBytes(StandardCharsets.US_ASCII));
            String connection = cluster.connection(server)
                    .replaceFirst("user=\\S+", "user=weak dbname=postgres")
                    .replaceFirst("passfile=.*", Matcher.quoteReplacement("passfile=" + password));

            assertThat(cluster.backup(server, "--set", "cluster.prod.connection=" + connection)
                            .output())
                    .contains("over the connection: the role may not call pg_backup_start");
            Programs.Outcome refused = cluster.startBackup(
                            server, "--set", "cluster.prod.connection=" + connection, "--read", "files")
                    .outcome(LIMIT);
            assertThat(refused.exit()).as(refused.said()).isEqualTo(2);
            assertThat(refused.errors()).contains("the role may not call pg_backup_start", "grant execute");
        }
    }

    @Test
    void backup_ofAStandby_isReadFromItsFiles_andCanBeRestored() throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            PostgresServer primary = started(cluster);
            cluster.backup(primary);
            try (Connection session = primary.connect()) {
                ledger.write(session, 20);
                Cluster.archiveEverything(session);
            }
            PostgresServer standby = cluster.restore("standby", "--latest");
            Cluster.makeStandby(standby);
            standby.start();

            Programs.Outcome backup = cluster.backup(
                    standby, "--full", "--set", "cluster.prod.data-directory=" + standby.dataDirectory());

            assertThat(backup.output()).contains(FROM_FILES);
            assertThat(cluster.recovered("restored", "--backup", Cluster.label(backup), "--latest"))
                    .isEqualTo(ledger.last().state());
        }
    }

    private PostgresServer started(Cluster cluster, String... initdb) throws SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("autovacuum", "on"), initdb);
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 40);
            // data that does not compress
            Cluster.execute(
                    session,
                    "CREATE TABLE noise (content text); ALTER TABLE noise ALTER COLUMN content SET STORAGE EXTERNAL;"
                            + " INSERT INTO noise SELECT string_agg(md5(i::text), '') FROM generate_series(1, 600000) AS i"
                            + " GROUP BY i % 3000");
        }
        return server;
    }

    /** Starts a backup that runs for a while, and waits until the server holds it. */
    private static Programs.Running slow(Cluster cluster, PostgresServer server) throws SQLException {
        Programs.Running backup =
                cluster.startBackup(server, "--full", "--set", "limits.upload=1MiB", "--set", "limits.memory=16MiB");
        try (Connection session = server.connect()) {
            Cluster.await(session, HELD.replace("count(*)", "count(*) > 0"), "the server holds a backup");
        }
        return backup;
    }

    private static long manifests(Cluster cluster) throws IOException {
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            return all.filter(path -> path.endsWith("manifest")).count();
        }
    }

    /** Returns the files that pg_verifybackup would report. Two files are left out, because the restore itself writes them. */
    private static List<String> differing(Path data) throws IOException {
        String manifest = Files.readString(data.resolve("backup_manifest"));
        assertThat(manifest).contains("\"Path\": \"global/pg_control\"", "\"Path\": \"backup_label\"", "WAL-Ranges");
        return LISTED.matcher(manifest)
                .results()
                .filter(line ->
                        !List.of("postgresql.auto.conf", "tablespace_map").contains(line.group(1)))
                .filter(line -> !(line.group(2) + line.group(3)).equals(sizeAndChecksum(data.resolve(line.group(1)))))
                .map(line -> line.group(1))
                .toList();
    }

    private static String sizeAndChecksum(Path file) {
        try {
            byte[] content = Files.readAllBytes(file);
            CRC32C crc = new CRC32C();
            crc.update(content);
            return content.length + HexFormat.of().toHexDigits(Integer.reverseBytes((int) crc.getValue()));
        } catch (IOException e) {
            return e.toString();
        }
    }
}
