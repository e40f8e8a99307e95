package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;

/** Finds a DELETE and an UPDATE in the WAL of a real server, and restores to the moment before them. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ChangedRowsTest {

    private final Cluster cluster;
    private String accident = "";
    private String beforeAccident = "";
    private String moved = "";
    private String load = "";

    ChangedRowsTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void work() throws IOException, SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of("max_prepared_transactions", "2"), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            run(
                    session,
                    "CREATE SCHEMA shop",
                    "CREATE TABLE shop.orders (id integer PRIMARY KEY, note text)",
                    "ALTER TABLE shop.orders ALTER note SET STORAGE EXTERNAL",
                    "CREATE TABLE events (id integer, year integer) PARTITION BY LIST (year)",
                    "CREATE TABLE y1 PARTITION OF events FOR VALUES IN (1)",
                    "VACUUM FULL pg_inherits");
            cluster.backup(server);
            changeOrders(session);
            run(
                    session,
                    "CREATE TABLE y2 PARTITION OF events FOR VALUES IN (2)",
                    "INSERT INTO events SELECT i, 1 + i % 2 FROM generate_series(1, 100) AS i");
            moved = committed(session, "UPDATE events SET year = 2");
            run(session, "CREATE TABLE gone ()", "DROP TABLE gone");
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
    }

    private void changeOrders(Connection session) throws IOException, SQLException {
        run(session, "BEGIN");
        session.unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn(
                        "COPY shop.orders (id) FROM STDIN",
                        new StringReader(IntStream.rangeClosed(1, 30_000)
                                .mapToObj(id -> id + "\n")
                                .collect(Collectors.joining())));
        run(
                session,
                "INSERT INTO shop.orders SELECT i, repeat('x', 9000) FROM generate_series(29991, 30010) AS i ON CONFLICT DO NOTHING");
        load = Cluster.text(session, "SELECT pg_current_xact_id()");
        run(session, "COMMIT", "BEGIN", "DELETE FROM shop.orders WHERE id <= 5000", "ROLLBACK");
        run(
                session,
                "BEGIN",
                "DELETE FROM shop.orders WHERE id <= 3",
                "PREPARE TRANSACTION 'three'",
                "COMMIT PREPARED 'three'");
        run(session, "ALTER TABLE shop.orders ALTER id TYPE bigint", "VACUUM FULL shop.orders");
        Cluster.archiveEverything(session);
        beforeAccident = Cluster.text(session, "SELECT clock_timestamp()");
        accident = committed(
                session,
                "SAVEPOINT a",
                "UPDATE shop.orders SET note = '' WHERE id < 100",
                "ROLLBACK TO a",
                "DELETE FROM shop.orders",
                "RELEASE a");
    }

    private static void run(Connection session, String... statements) throws SQLException {
        for (String statement : statements) {
            Cluster.execute(session, statement);
        }
    }

    private static String committed(Connection session, String... statements) throws SQLException {
        run(session, "BEGIN");
        run(session, statements);
        String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
        run(session, "COMMIT");
        return xid;
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    /** Returns for each transaction its tables, with the inserted, updated and deleted rows. */
    private Map<String, String> found(String... question) {
        String[] words =
                Stream.concat(Stream.of("find", "--json"), Stream.of(question)).toArray(String[]::new);
        Map<String, String> found = new LinkedHashMap<>();
        for (JsonElement event : JsonParser.parseString(
                        cluster.run("wal", words).output())
                .getAsJsonObject()
                .getAsJsonArray("events")) {
            found.put(
                    event.getAsJsonObject().get("xid").getAsString(),
                    event.getAsJsonObject().getAsJsonArray("tables").asList().stream()
                            .map(JsonElement::getAsJsonObject)
                            .map(one -> one.get("table").getAsString() + " " + one.get("inserted") + "/"
                                    + one.get("updated") + "/" + one.get("deleted"))
                            .collect(Collectors.joining(", ")));
        }
        return found;
    }

    @Test
    void rowsOfEachTable_areThoseThatTheServerCommitted() {
        assertThat(found("--table", "orders").values())
                .containsExactly(
                        "postgres.shop.orders 30010/0/0",
                        "postgres.shop.orders 0/0/3",
                        "postgres.shop.orders 0/0/30007");
        assertThat(found("--table", "events"))
                .hasSize(2)
                .containsEntry(moved, "postgres.public.y1 0/50/0, postgres.public.y2 0/50/0");
        assertThat(found("--biggest", "--count", "6")).containsEntry(load, "postgres.shop.orders 30010/0/0");
        assertThat(found("--xid", accident)).containsEntry(accident, "postgres.shop.orders 0/0/30007");
        String text = cluster.run("wal", "find", "--table", "shop.orders").output()
                + cluster.run("wal", "find", "--biggest").output();
        System.out.println(text);
        assertThat(text)
                .contains(
                        "postgres.shop.orders: 30007 deleted",
                        "before transaction " + accident + ", which deleted the most rows");
    }

    @Test
    void severalDeletes_areListedAndRefused_andTheOnlyOneIsUndone() throws SQLException {
        Path refusedCopy = cluster.newDirectory("refused");
        Programs.Outcome refused = cluster.product()
                .run("restore", "--to", refusedCopy.toString(), "--before", "delete from shop.orders", "--yes");
        System.out.println(refused.said());
        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.said())
                .contains(
                        "3 rows of shop.orders were deleted",
                        "30007 rows of shop.orders were deleted",
                        "2 transactions match");
        assertThat(refusedCopy.resolve("PG_VERSION")).doesNotExist();

        assertThat(restored(
                        "deleted",
                        "SELECT count(*) FROM shop.orders",
                        "--before",
                        "DELETE FROM shop.orders;",
                        "--since",
                        beforeAccident,
                        "--yes"))
                .isEqualTo("30007");
    }

    @Test
    void updateOfAPartitionedTable_isUndone() throws SQLException {
        assertThat(restored(
                        "updated",
                        "SELECT count(*) FROM events WHERE year = 1",
                        "--before",
                        "update events set year = 2",
                        "--yes"))
                .isEqualTo("50");
    }

    @Test
    void timeline_showsTheDrop() throws IOException {
        Path page = cluster.newDirectory("page").resolve("page.html");
        assertThat(cluster.run("timeline").output()).contains("dropped postgres.public.gone");
        cluster.run("timeline", "--html", page.toString());
        assertThat(Files.readString(page)).contains("mark drop", "dropped postgres.public.gone", "--exclusive");
    }

    private String restored(String name, String query, String... options) throws SQLException {
        PostgresServer copy = cluster.restore(name, options);
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            return Cluster.text(session, query);
        } finally {
            cluster.destroy(copy);
        }
    }
}
