package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.extras.demo.Product;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.Programs;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A server with a backup, on which tests make mistakes, and undo them with {@code extract --undo} and psql. */
final class UndoBench implements AutoCloseable {
    final Cluster cluster;
    final PostgresServer server;
    final Path files;
    final Path pgDump;

    private final TestEnvironment environment;
    private final Path psql;
    private final Path scratch;

    UndoBench(TestEnvironment environment, Cluster cluster) throws SQLException {
        this(environment, cluster, 1);
    }

    UndoBench(TestEnvironment environment, Cluster cluster, int segmentMegabytes, String... initdb)
            throws SQLException {
        this.environment = environment;
        this.cluster = cluster;
        psql = cluster.clients().resolve("psql");
        pgDump = psql.resolveSibling("pg_dump");
        scratch = cluster.newDirectory("s");
        files = cluster.newDirectory("files");
        cluster.initRepositories();
        List<String> options = new ArrayList<>(List.of(initdb));
        options.add("--wal-segsize=" + segmentMegabytes);
        server = cluster.newServer(Map.of("max_prepared_transactions", "2"), options.toArray(String[]::new));
        server.start();
        cluster.backup(server);
    }

    /** Commits the statements, and returns the ID of their transaction. */
    static String commit(Connection session, String statements) throws SQLException {
        Cluster.execute(session, "BEGIN; " + statements);
        String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
        Cluster.execute(session, "COMMIT");
        return xid;
    }

    Programs.Outcome extract(int exit, String... options) throws SQLException {
        return extract(cluster.product(), exit, options);
    }

    Programs.Outcome extract(Product product, int exit, String... options) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        List<String> words = new ArrayList<>(List.of("--scratch", scratch.toString(), "--allow-plaintext-file"));
        words.addAll(List.of(options));
        Programs.Outcome outcome = product.in(files).run("extract", words.toArray(String[]::new));
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        assertThat(scratch).isEmptyDirectory();
        return outcome;
    }

    /** Creates a database, and returns a session in it. */
    Connection newDatabase(String name, String encoding) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE DATABASE " + name + " TEMPLATE template0 ENCODING '" + encoding + "'");
        }
        Connection session = server.connect(name);
        if (cluster.isEncrypted()) {
            Cluster.execute(session, "CREATE EXTENSION pg_tde");
        }
        return session;
    }

    /** Runs a command that the product has printed. */
    Programs.Outcome shell(String command) {
        return environment
                .programs()
                .run(
                        List.of("/bin/sh", "-c", "PATH=" + psql.getParent() + ":$PATH; " + command),
                        files,
                        Duration.ofMinutes(10));
    }

    Programs.Outcome psql(String file, String... options) {
        return psqlIn("postgres", file, options);
    }

    Programs.Outcome psqlIn(String database, String file, String... options) {
        List<String> words = new ArrayList<>(
                List.of(psql.toString(), "-X", "-d", cluster.connection(server) + " dbname=" + database, "-f", file));
        words.addAll(List.of(options));
        return environment.programs().run(words, files, Duration.ofMinutes(10));
    }

    Programs.Outcome undo(String file, String... options) {
        Programs.Outcome outcome = psql(file, options);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome;
    }

    static List<String> rows(Connection session, String table) throws SQLException {
        return Cluster.texts(session, "SELECT t::text FROM " + table + " t ORDER BY 1");
    }

    @Override
    public void close() {
        cluster.close();
    }
}
