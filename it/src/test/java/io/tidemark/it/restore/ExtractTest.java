package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Undoes accidents with {@code extract}, on a plain cluster and on one that pg_tde encrypts. */
@ExtendWith(TestEnvironment.Provided.class)
final class ExtractTest {
    private static final String ROWS =
            "SELECT count(*) || ' ' || md5(string_agg(t::text, '|' ORDER BY t::text)) FROM %s t";
    private static final String ODD = "shop.\"O'dd \"\"*\"\" events\"";

    private TestEnvironment environment;
    private Cluster cluster;
    private PostgresServer server;
    private Path clients;
    private Path scratch;
    private Path files;

    @ParameterizedTest
    @ValueSource(strings = {"plain", "pg_tde"})
    void deleteWithoutWhere_andADrop_areUndone(String kind, TestEnvironment given) throws Exception {
        environment = given;
        try (Cluster made = kind.equals("plain") ? Cluster.of(given).withoutPgTde() : Cluster.encrypted(given)) {
            cluster = made;
            clients = PostgresClients.programs(given.scratch());
            scratch = cluster.newDirectory("s");
            files = cluster.newDirectory("files");
            begin();
            try (Connection session = server.connect("crm")) {
                Cluster.execute(
                        session,
                        "INSERT INTO shop.orders (note) SELECT E'after\\n\"the\" backup \\\\. ' || i FROM generate_series(1, 500) i");
                String orders = Cluster.text(session, ROWS.formatted("shop.orders"));
                String events = Cluster.text(session, ROWS.formatted(ODD));
                Cluster.execute(session, "DELETE FROM shop.orders");
                Cluster.execute(session, "DROP TABLE " + ODD);
                Cluster.archiveEverything(session);

                refusals();
                undoTheDelete(session, orders);
                extract(0, "--table", ODD, "--before", "drop table " + ODD, "--out", "events.sql");
                psql("-f", "events.sql");
                assertThat(Cluster.text(session, ROWS.formatted(ODD)))
                        .as("a table with partitions")
                        .isEqualTo(events);
            }
            assertThat(scratch).isEmptyDirectory();
            try (Stream<Path> all = Files.list(files)) {
                assertThat(all.map(file -> file.getFileName().toString()))
                        .containsExactlyInAnyOrder("orders.sql", "orders.csv", "events.sql");
            }
        }
    }

    private void begin() throws SQLException {
        cluster.initRepositories();
        server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE DATABASE crm");
            Cluster.execute(session, "CREATE DATABASE other");
        }
        try (Connection session = server.connect("crm")) {
            Cluster.execute(session, """
    %s
    CREATE SCHEMA shop;
    CREATE TABLE shop.orders (id serial PRIMARY KEY, note text, twice integer GENERATED ALWAYS AS (id * 2) STORED);
    INSERT INTO shop.orders (note) SELECT nullif('größer ' || i, 'größer 7') FROM generate_series(1, 1000) i;
    CREATE TABLE %s (day integer) PARTITION BY RANGE (day);
    CREATE TABLE shop.early PARTITION OF %2$s FOR VALUES FROM (0) TO (50);
    CREATE TABLE shop.late PARTITION OF %2$s DEFAULT;
    INSERT INTO %2$s SELECT generate_series(1, 80);
    CREATE UNLOGGED TABLE shop.cache AS SELECT 1 AS one""".formatted(
                    cluster.isEncrypted() ? "CREATE EXTENSION pg_tde; SET default_table_access_method = tde_heap;" : "",
                    ODD));
        }
        cluster.backup(server);
    }

    private void refusals() {
        assertThat(extract(8, "--table", "crm.shop.cache", "--out", "none.csv").errors())
                .contains("unlogged");
        assertThat(extract(2, "--table", ODD, "--out", "none.csv").errors())
                .contains("there is no table", "crm, other");
        if (cluster.isEncrypted()) {
            Programs.Outcome outcome = cluster.product()
                    .in(files)
                    .run("extract", "--scratch", scratch.toString(), "--table", "crm.shop.orders", "--out", "none.csv");
            assertThat(outcome.exit()).as(outcome.said()).isEqualTo(8);
            assertThat(outcome.errors()).contains("--allow-plaintext-file");
        }
    }

    private void undoTheDelete(Connection session, String orders) throws SQLException, IOException {
        String said = extract(
                        0,
                        "--table",
                        "shop.orders",
                        "--before",
                        "delete from shop.orders",
                        "--data-only",
                        "--out",
                        "orders.sql")
                .said();
        assertThat(said).contains("1500 rows").doesNotContain("all databases are restored");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.resolve("orders.sql"))))
                .isEqualTo("rw-------");
        assertThat(extract(8, "--table", "shop.orders", "--out", "orders.sql").errors())
                .contains("is not overwritten");
        extract(0, "--table", "shop.orders", "--before", "delete from shop.orders", "--out", "orders.csv");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.resolve("orders.csv"))))
                .isEqualTo("rw-------");

        psql("-f", "orders.sql");
        assertThat(Cluster.text(session, ROWS.formatted("shop.orders"))).isEqualTo(orders);
        psql(
                "-c",
                "TRUNCATE shop.orders",
                "-c",
                "\\copy shop.orders FROM orders.csv (FORMAT csv, HEADER, ENCODING utf8)");
        assertThat(Cluster.text(session, ROWS.formatted("shop.orders"))).isEqualTo(orders);
    }

    private Programs.Outcome extract(int exit, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--scratch",
                scratch.toString(),
                "--pg-dump",
                clients.resolve("pg_dump").toString()));
        if (cluster.isEncrypted()) {
            words.add("--allow-plaintext-file");
        }
        words.addAll(List.of(options));
        Programs.Outcome outcome = cluster.product().in(files).run("extract", words.toArray(String[]::new));
        System.out.println(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        return outcome;
    }

    private void psql(String... options) {
        List<String> words = new ArrayList<>(List.of(
                clients.resolve("psql").toString(),
                "-d",
                cluster.connection(server) + " dbname=crm",
                "-1",
                "-v",
                "ON_ERROR_STOP=1"));
        words.addAll(List.of(options));
        Programs.Outcome outcome = environment.programs().run(words, files, Duration.ofMinutes(1));
        assertThat(outcome.exit()).as(outcome.said()).isZero();
    }
}
