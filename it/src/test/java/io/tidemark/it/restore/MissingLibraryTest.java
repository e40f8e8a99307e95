package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Rehearses on a host that lacks the library of a type. A copy of ltree's library stands for that of an extension such as pgvector. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MissingLibraryTest {
    private static final String TYPE = """
        CREATE TYPE vec;
        CREATE FUNCTION vec_in(cstring) RETURNS vec IMMUTABLE STRICT LANGUAGE c AS '%1$s', 'ltree_in';
        CREATE FUNCTION vec_out(vec) RETURNS cstring IMMUTABLE STRICT LANGUAGE c AS '%1$s', 'ltree_out';
        CREATE TYPE vec (INPUT = vec_in, OUTPUT = vec_out, STORAGE = extended);
        CREATE DOMAIN checked AS vec;
        CREATE TYPE pair AS (n integer, v checked[]);
        CREATE VIEW computed AS SELECT NULL::vec AS v;
        CREATE TABLE readable (id integer, gone vec);
        ALTER TABLE readable DROP gone""";

    private static final String TABLES = """
        CREATE TABLE direct (v vec);
        INSERT INTO direct VALUES ('a.b');
        CREATE TABLE of_domain (v checked);
        CREATE TABLE of_array (v vec[]);
        CREATE TABLE nested (v pair[]);
        CREATE TABLE of_row (v direct);
        CREATE MATERIALIZED VIEW stored AS TABLE direct""";

    private final Cluster cluster;
    private final Path scratch;
    private Path library;

    MissingLibraryTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        scratch = cluster.newDirectory("s");
    }

    @BeforeAll
    void backUp() throws IOException, SQLException {
        cluster.initRepositories();
        PostgresServer origin = cluster.newServer(Map.of(), "--wal-segsize=1");
        origin.start();
        try (Connection session = origin.connect()) {
            Path libraries = Path.of(Cluster.text(session, "SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'"));
            library = cluster.newFile("vec.so", Files.readAllBytes(libraries.resolve("ltree.so")));
            Cluster.execute(session, "CREATE DATABASE shop");
            Cluster.execute(session, "CREATE DATABASE closed");
            run(origin, "shop", TYPE.formatted(library));
            run(origin, "closed", TYPE.formatted(library));
            cluster.backup(origin);
            Cluster.execute(session, "SELECT pg_create_restore_point('no column')");
            run(origin, "shop", TABLES);
            run(origin, "closed", "CREATE TABLE kept (v vec)");
            Cluster.execute(session, "ALTER DATABASE closed ALLOW_CONNECTIONS false");
            Cluster.execute(session, "CREATE DATABASE hooked");
            Cluster.execute(session, "ALTER DATABASE hooked SET session_preload_libraries = '" + library + "'");
            Cluster.archiveEverything(session);
        }
    }

    private static void run(PostgresServer origin, String database, String statements) throws SQLException {
        try (Connection session = origin.connect(database)) {
            Cluster.execute(session, PgTde.UNENFORCED + "SET default_table_access_method = heap; " + statements);
        }
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void libraryThatIsThere_passes_andLeavesAClosedDatabaseClosed() throws IOException {
        Programs.Outcome outcome = rehearse(
                Files.readAllBytes(library),
                "--sql=SELECT NOT bool_or(datallowconn) FROM pg_database WHERE datname IN ('closed', 'template0')");

        assertThat(outcome.exit()).as(outcome.said()).isZero();
        assertThat(outcome.output()).doesNotContain("note ");
    }

    @Test
    void columnsWithoutTheirLibrary_failTheRehearsal_inEveryDatabase() throws IOException {
        Programs.Outcome outcome = rehearse(new byte[0], "--json");

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(4);
        Map<String, String> failed = new TreeMap<>();
        for (JsonElement element :
                JsonParser.parseString(outcome.output()).getAsJsonObject().getAsJsonArray("results")) {
            JsonObject result = element.getAsJsonObject();
            assertThat(result.get("passed").getAsBoolean()).isFalse();
            failed.put(
                    result.get("database").getAsString(), result.get("findings").toString());
        }
        assertThat(failed).containsOnlyKeys("closed", "hooked", "shop");
        assertThat(failed.get("closed")).contains("vec.so", "public.kept.v");
        assertThat(failed.get("hooked")).contains("vec.so");
        assertThat(failed.get("shop"))
                .contains("vec.so", "direct.v", "of_domain.v", "of_array.v", "nested.v", "of_row.v", "stored.v")
                .doesNotContain("readable", "computed", "pair");
        assertThat(cluster.product().run("info").output()).containsPattern("rehearsal .*FAILED");
    }

    @Test
    void libraryThatCannotBeLoaded_failsTheRehearsal() throws IOException {
        Programs.Outcome outcome = rehearse(new byte[] {1, 2, 3}, "--database=shop");

        System.out.println(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(4);
        assertThat(outcome.output()).contains("FAILED      trial in shop", "public.direct.v");
    }

    @Test
    void missingLibraryThatNoColumnNeeds_isANote() throws IOException {
        Programs.Outcome outcome = rehearse(new byte[0], "--name=no column");

        assertThat(outcome.exit()).as(outcome.said()).isZero();
        assertThat(outcome.output())
                .containsPattern("note +database shop: its functions need \\S+vec.so, which this host lacks");
    }

    /** @param content of the library during the rehearsal; empty if it is missing */
    private Programs.Outcome rehearse(byte[] content, String option) throws IOException {
        Path aside = Files.move(library, library.resolveSibling("aside"));
        try {
            if (content.length > 0) {
                cluster.newFile("vec.so", content);
            }
            return cluster.product().run("rehearse", "--scratch=" + scratch, "--amcheck=off", option);
        } finally {
            Files.deleteIfExists(library);
            Files.move(aside, library);
        }
    }
}
