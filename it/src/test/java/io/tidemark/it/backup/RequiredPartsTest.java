package io.tidemark.it.backup;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PausedBackup;
import io.tidemark.it.cluster.Repositories;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A backup that lacks a part of its cluster fails, whichever part that is. With {@code -Dtidemark.pg_tde} the server is encrypted. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RequiredPartsTest {
    private static final String FIXED = """
            PG_VERSION base global pg_commit_ts pg_dynshmem pg_logical pg_logical/mappings pg_logical/snapshots
            pg_multixact pg_multixact/members pg_multixact/members/0000 pg_multixact/offsets pg_multixact/offsets/0000
            pg_notify pg_replslot pg_serial pg_snapshots pg_stat pg_subtrans pg_tblspc pg_twophase pg_wal pg_xact pg_xact/0000
            global/pg_control global/pg_filenode.map global/1213 global/1260 global/2964
            base/1 base/4 base/4/PG_VERSION base/4/pg_filenode.map base/4/1259 base/5/1249 base/5/2658""";

    private final Cluster cluster;
    private final List<String> parts = new ArrayList<>(List.of(FIXED.split("\\s+")));
    private PostgresServer server;
    private String table;
    private String moved;

    RequiredPartsTest(TestEnvironment environment) {
        cluster = System.getProperty("tidemark.pg_tde") == null
                ? Cluster.of(environment)
                : Cluster.encrypted(environment);
    }

    @BeforeAll
    void start() throws SQLException {
        cluster.initRepositories();
        server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            execute(session, "CREATE TABLESPACE fast LOCATION '" + cluster.newDirectory("fast") + "'");
            execute(session, "CREATE DATABASE moved TABLESPACE fast");
            execute(session, "CREATE TABLE far TABLESPACE fast AS SELECT generate_series(1, 1000) id");
            execute(session, "VACUUM FULL pg_database");
            execute(session, "VACUUM FULL pg_class");
            table = text(session, "SELECT pg_relation_filepath('far')");
            moved = parent(parent(table)) + "/" + text(session, "SELECT oid FROM pg_database WHERE datname = 'moved'");
            parts.addAll(List.of(
                    table,
                    parent(table),
                    parent(parent(table)),
                    parent(parent(parent(table))),
                    moved,
                    moved + "/1259"));
            parts.addAll(Cluster.texts(
                    session, "SELECT pg_relation_filepath(unnest('{pg_database,pg_class}'::regclass[]))"));
        }
        if (cluster.isEncrypted()) {
            parts.addAll(List.of("pg_tde", "pg_tde/wal_keys", "pg_tde/5_keys", "pg_tde/1664_providers"));
        }
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private static String parent(String path) {
        return path.substring(0, path.lastIndexOf('/'));
    }

    private long manifests() throws IOException {
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            return all.filter(path -> path.endsWith("manifest")).count();
        }
    }

    /** Moves a part out of the data directory, until the result is closed. */
    private Closeable away(String part) throws IOException {
        Path place = server.dataDirectory().resolve(part);
        Path elsewhere = Files.move(place, cluster.directory().resolve("away"));
        return () -> Files.move(elsewhere, place, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void storedBackup_withoutAnyOnePart_failsVerify_andIsNotRestored() throws IOException {
        String label = Cluster.label(cluster.backup(server));
        Repositories.asOfVersion13(cluster, label);
        cluster.run("verify", "--quick", "--backup", label);
        Path manifest;
        try (Stream<Path> all = Files.walk(cluster.repository("local"))) {
            manifest = all.filter(path -> path.endsWith(label + "/manifest"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] whole = Files.readAllBytes(manifest);

        for (String part : parts) {
            Repositories.asOfVersion13(cluster, label, part);

            assertThat(cluster.fails(4, "verify", "--quick", "--backup", label)).contains("lacks " + part);
            assertThat(cluster.fails(
                            4, "restore", "--dry-run", "--to", cluster.directory() + "/copy", "--backup", label))
                    .contains("lacks " + part);
            Files.write(manifest, whole);
        }
    }

    /** Some parts have a refusal of their own, before anything is read. Only a cluster that lacks nothing but a table is stored. */
    @Test
    void stoppedServer_withoutAnyOnePart_getsNoSoundBackup() throws IOException {
        server.stop();
        cluster.backup();
        long before = manifests();
        try {
            for (String part : parts) {
                try (Closeable back = away(part)) {
                    Programs.Outcome backup = cluster.product()
                            .run(
                                    "backup",
                                    "--from-directory",
                                    server.dataDirectory().toString());

                    assertThat(backup.exit()).as("%s: %s", part, backup.said()).isIn(2, 3, 4, 5, 6, 7, 8);
                    assertThat(manifests()).as(part).isEqualTo(part.equals(table) ? ++before : before);
                }
            }
        } finally {
            server.start();
        }
    }

    @Test
    void runningServer_withALinkInThePlaceOfAPart_getsAFailedBackup_howeverItIsRead() throws IOException {
        List<String> linked = new ArrayList<>(List.of(
                "base",
                "base/4",
                "base/4/1259",
                "base/4/pg_filenode.map",
                "pg_xact",
                "pg_multixact/offsets",
                parent(table),
                moved));
        if (cluster.isEncrypted()) {
            linked.addAll(List.of("pg_tde", "pg_tde/wal_keys", "pg_tde/5_keys", "pg_tde/1664_providers"));
        }
        long before = manifests();
        for (String part : linked) {
            try (Closeable back = away(part)) {
                Path link = Files.createSymbolicLink(
                        server.dataDirectory().resolve(part),
                        cluster.directory().resolve("away"));

                assertThat(refused(4, "connection")).contains("lacks " + part);
                assertThat(refused(4, "files")).contains("is a link", "lacks " + part);
                Files.delete(link);
            }
        }
        assertThat(manifests()).isEqualTo(before + 2L * linked.size());
    }

    @Test
    void runningServer_thatHasLostAPart_getsAFailedIncrementalBackup_howeverItIsRead() throws IOException {
        cluster.backup(server);
        long before = manifests();
        for (String part :
                List.of("base/4", "base/4/PG_VERSION", "base/4/1259", table, parent(table), parent(parent(table)))) {
            try (Closeable back = away(part)) {
                for (String way : List.of("connection", "files")) {
                    assertThat(refused(4, way)).contains("is stored, but it lacks " + part);
                    assertThat(manifests()).isEqualTo(++before);
                }
            }
        }
    }

    private String refused(int code, String way) {
        return cluster.fails(
                code,
                "backup",
                "--checkpoint=fast",
                "--read=" + way,
                "--set=cluster.prod.connection=" + cluster.connection(server));
    }

    /** The server sends tablespaces first. */
    @Test
    void database_thatIsMovedAwayDuringTheBackup_failsIt() throws Exception {
        Path large = server.dataDirectory().resolve(parent(table)).resolve("large");
        cluster.programs().account().give(Files.write(large, new byte[PausedBackup.LARGE_BYTES]));
        try (PausedBackup backup = new PausedBackup(cluster, server)) {
            backup.pauseIn(large);
            try (Closeable back = away("base/4")) {
                Programs.Outcome outcome = backup.finish();

                assertThat(outcome.exit()).as(outcome.said()).isEqualTo(4);
                assertThat(outcome.said()).contains("lacks base/4");
            }
        } finally {
            Files.delete(large);
        }
    }
}
