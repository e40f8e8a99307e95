package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A cluster on a live server with pg_tde. Its table {@code t} has rows that can be recognized on a disk. */
final class LiveCluster implements AutoCloseable {
    static final String OTHER_KEY = "other:" + PgTde.OTHER_KEY;

    static final Pattern PLAIN = Pattern.compile("secret row [0-9]");

    final Cluster cluster;
    final PostgresServer server;

    /** Makes a server that has not loaded pg_tde yet, and starts it. */
    LiveCluster(TestEnvironment environment) throws SQLException {
        this(Cluster.encrypted(environment));
    }

    LiveCluster(Cluster encrypted) throws SQLException {
        cluster = encrypted.withOtherPrincipalKey().withKeysSetUpLater();
        cluster.initRepositories();
        server = cluster.newServer(Map.of("min_wal_size", "4MB"), "--wal-segsize=1");
        server.start();
        sql("CREATE EXTENSION amcheck");
    }

    /** Loads pg_tde, gives it keys, and creates the encrypted table. The WAL stays plain. */
    LiveCluster withKeys() throws SQLException {
        restartWith("shared_preload_libraries", "pg_tde");
        sql("CREATE EXTENSION pg_tde");
        cluster.newDirectory("ring");
        sql("SELECT pg_tde_add_global_key_provider_file('ring', '" + cluster.keyRing() + "')");
        rotate("first", "ring");
        createTable();
        return this;
    }

    LiveCluster withEncryptedWal() {
        restartWith("pg_tde.wal_encrypt", "on");
        return this;
    }

    void restartWith(String setting, String value) {
        server.stop();
        server.configure(Map.of(setting, value));
        server.start();
    }

    /** Returns Tidemark with the login in its environment, as {@code setup} needs it. */
    Product asSuperuser() {
        return cluster.product()
                .with(cluster.programs()
                        .with(Map.of(
                                "PGUSER",
                                "postgres",
                                "PGPASSFILE",
                                cluster.directory().resolve("pgpass").toString())));
    }

    void createTable() throws SQLException {
        sql("CREATE TABLE t (id serial PRIMARY KEY, content text) USING tde_heap");
    }

    void rotate(String key, String provider) throws SQLException {
        try (Connection session = server.connect()) {
            PgTde.rotate(session, key, provider);
        }
    }

    void sql(String statement) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, statement);
        }
    }

    void insert(int rows) throws SQLException {
        insert(server, rows);
    }

    static void insert(PostgresServer into, int rows) throws SQLException {
        try (Connection session = into.connect()) {
            Cluster.execute(
                    session,
                    "INSERT INTO t (content) SELECT 'secret row ' || i || repeat('.', 200) FROM generate_series(1, %d) i"
                            .formatted(rows));
        }
    }

    void archive() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
    }

    /** Lets {@code archive_command} fail until a restore brings back the configuration of the backup. */
    void breakArchiving() throws SQLException {
        sql("ALTER SYSTEM SET archive_command = 'false'");
        server.stop();
        server.start();
    }

    /** Restores over production, which is stopped. */
    Programs.Outcome replace(String how, String... more) {
        List<String> words = new ArrayList<>(
                how.equals("--delta")
                        ? List.of(
                                how,
                                "--same-cluster",
                                "--to",
                                server.dataDirectory().toString())
                        : List.of(how));
        words.addAll(List.of(more));
        return cluster.product().run("restore", words.toArray(String[]::new));
    }

    /** Starts a restored server, which must have so many rows, be sound, and encrypt its table and its WAL. It keeps running. */
    void requireRestored(PostgresServer restored, int rows) throws SQLException, IOException {
        restored.start();
        try (Connection session = restored.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Cluster.text(session, "SELECT count(*) FROM t")).isEqualTo(Integer.toString(rows));
            assertThat(Cluster.text(session, "SELECT pg_tde_is_encrypted('t')")).isEqualTo("t");
            assertThat(Cluster.text(session, "SHOW pg_tde.wal_encrypt")).isEqualTo("on");
            IntegrityCheck.check(session);
            Cluster.execute(session, "CHECKPOINT");
        }
        requireNoPlaintext(restored.dataDirectory());
    }

    static void requireNoPlaintext(Path directory) throws IOException {
        assertThat(PlaintextSearch.in(directory, PLAIN)).isEmpty();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
