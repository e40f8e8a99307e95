package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Restores one of three databases with {@code restore --database}. The WAL of all three is replayed, and the other two can be
 * dropped afterwards.
 */
@ExtendWith(TestEnvironment.Provided.class)
final class SingleDatabasesTest {
    private final TestEnvironment environment;

    SingleDatabasesTest(TestEnvironment environment) {
        this.environment = environment;
    }

    @ParameterizedTest(name = "PostgreSQL {0}, {1}")
    @CsvSource({"18, --no-data-checksums", "19, --data-checksums"})
    void database_isRestoredAlone_andTheOthersCanBeDropped(int major, String checksums) throws Exception {
        try (Cluster cluster = new Cluster(environment, major, List.of("local"))) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), checksums);
            server.start();
            try (Connection session = server.connect()) {
                for (String name : List.of("kept", "\"left Ä\"", "gone")) {
                    Cluster.execute(session, "CREATE DATABASE " + name);
                }
            }
            for (String name : List.of("kept", "left Ä", "gone")) {
                try (Connection session = connect(server, name)) {
                    Cluster.execute(session, "CREATE EXTENSION amcheck");
                    Cluster.execute(
                            session,
                            "CREATE TABLE t AS SELECT i, repeat('x', 500) AS x FROM generate_series(1, 20000) i");
                    Cluster.execute(session, "CREATE INDEX ON t (i)");
                }
            }
            cluster.backup(server);
            for (String name : List.of("kept", "left Ä", "gone")) {
                try (Connection session = connect(server, name)) {
                    Cluster.execute(session, "VACUUM t");
                    Cluster.execute(session, "UPDATE t SET x = 'y' WHERE i % 3 = 0");
                    Cluster.execute(session, "CHECKPOINT");
                    Cluster.execute(session, "DELETE FROM t WHERE i > 15000");
                    Cluster.execute(session, "VACUUM (FREEZE) t");
                    Cluster.execute(session, "INSERT INTO t SELECT i, 'z' FROM generate_series(20001, 30000) i");
                    Cluster.execute(session, "CREATE TABLE u AS SELECT * FROM t; TRUNCATE u; DROP TABLE u");
                }
            }
            try (Connection session = server.connect()) {
                Cluster.archiveEverything(session);
            }
            Product product = cluster.product();
            Programs.Outcome refused =
                    product.run("restore", "--to", cluster.newDirectory("none").toString(), "--database", "kep");
            assertThat(refused.exit()).isEqualTo(2);
            assertThat(refused.said()).contains("kept", "left Ä", "gone", "postgres", "template1");

            PostgresServer restored =
                    cluster.restore("restored", "--database", "kept", "--action", "promote", "--latest");
            restored.start();

            try (Connection session = restored.connect()) {
                Cluster.awaitPromotion(session);
                Cluster.execute(session, "DROP DATABASE \"left Ä\"");
                Cluster.execute(session, "DROP DATABASE gone");
                Cluster.execute(session, "CREATE DATABASE gone");
                Cluster.execute(session, "CHECKPOINT");
            }
            try (Connection session = connect(restored, "kept")) {
                assertThat(Cluster.text(session, "SELECT count(*) || ' ' || sum(i) FROM t"))
                        .isEqualTo("25000 " + (15_000L * 15_001 / 2 + 10_000L * 50_001 / 2));
                IntegrityCheck.check(session);
            }
        }
    }

    static Connection connect(PostgresServer server, String database) throws SQLException {
        try (Connection session = server.connect()) {
            return DriverManager.getConnection(
                    session.getMetaData().getURL().replaceFirst("/postgres", "/" + database.replace(" ", "%20")),
                    session.getMetaData().getUserName(),
                    "scratch");
        }
    }
}
