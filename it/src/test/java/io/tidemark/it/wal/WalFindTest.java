package io.tidemark.it.wal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Finds everything that a server did in its archive, after the server is gone. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WalFindTest {
    private static final String POINT = "vor dem \"Umzug\"";

    private final Cluster cluster;
    private String first = "";
    private String second = "";
    private String between = "";
    private String drop = "";
    private String lost = "";

    WalFindTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void work() throws IOException, SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE orders AS SELECT generate_series(1, 1000) AS id");
            cluster.backup(server);
            first = committed(session, "INSERT INTO orders VALUES (1001)");
            Cluster.archiveEverything(session);
            between = Cluster.text(session, "SELECT clock_timestamp()");
            second = committed(session, "INSERT INTO orders VALUES (1002)");
            Cluster.execute(session, "SELECT pg_create_restore_point('" + POINT + "')");
            Cluster.archiveEverything(session);
            Cluster.execute(session, "VACUUM FULL orders");
            Cluster.execute(session, "CREATE SCHEMA shop; CREATE TABLE shop.\"Odd name\" (id integer)");
            drop = committed(session, "DROP TABLE orders");
            committed(session, "DROP TABLE shop.\"Odd name\"");
            Cluster.archiveEverything(session);
            committed(session, "CREATE TABLE later (id integer)");
            Cluster.archiveEverything(session);
            Path missing = cluster.lastSegment("local");
            lost = String.valueOf(missing.getFileName());
            committed(session, "DROP TABLE later");
            Cluster.archiveEverything(session);
            Files.delete(missing);
        }
        cluster.destroy(server);
    }

    private static String committed(Connection session, String sql) throws SQLException {
        Cluster.execute(session, "BEGIN");
        Cluster.execute(session, sql);
        String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
        Cluster.execute(session, "COMMIT");
        return xid;
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    private JsonObject find(String... question) {
        String[] words = Stream.of(new String[] {"find", "--json"}, question)
                .flatMap(Stream::of)
                .toArray(String[]::new);
        return JsonParser.parseString(cluster.run("wal", words).output()).getAsJsonObject();
    }

    private static List<String> all(JsonObject answer, String field) {
        return answer.getAsJsonArray("events").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(event -> event.has(field))
                .map(event -> event.get(field).getAsString())
                .toList();
    }

    /** One test for all questions, because each command starts a process. */
    @Test
    void everythingTheServerDid_isFound() {
        assertThat(all(find("--time", between, "--count", "1"), "xid")).containsExactly(first, second);
        assertThat(all(find("--xid", first), "outcome")).containsExactly("committed");
        JsonObject all = find("--count", "20");
        assertThat(all(all, "xid")).contains(first, second, drop);
        assertThat(all(all, "name")).contains(POINT);
        assertThat(all.toString()).contains("postgres.shop.\\\"Odd name\\\"");
        assertThat(cluster.run("wal", "find", "--dropped", "orders").output())
                .contains(
                        "  " + drop + "  dropped postgres.public.orders\n",
                        "--before 'drop table postgres.public.orders'")
                .doesNotContain("Odd name");
        assertThat(cluster.run("wal", "find", "--dropped", "order_lines").output())
                .contains("found no drop and no truncation of order_lines", "Searched the WAL in repository");
    }

    @Test
    void lostSegment_isAGap_withExitCode4() {
        Programs.Outcome gaps = cluster.product().run("wal", "gaps");

        assertThat(gaps.exit()).as(gaps.said()).isEqualTo(4);
        assertThat(gaps.output())
                .contains("segment " + lost + ", lost", "until you take a new backup")
                .doesNotContain("none in the archive");
        assertThat(cluster.run("info", "--verbose").output())
                .contains(
                        "    recovery  to any point in time from ", "    commits   the last one at ", "  segment ends");
    }
}
