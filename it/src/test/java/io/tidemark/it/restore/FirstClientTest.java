package io.tidemark.it.restore;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No client gets into a started server before it is right. With {@code -Dtidemark.pg_tde} the server is encrypted. */
@ExtendWith(TestEnvironment.Provided.class)
final class FirstClientTest {
    private static final String WORDS = "SELECT chr(97 + i % 26) || i FROM generate_series(1, 20000) i";

    private final Cluster cluster;
    private PostgresServer origin;
    private PostgresServer copy;

    FirstClientTest(TestEnvironment environment) {
        cluster = System.getProperty("tidemark.pg_tde") == null
                ? Cluster.of(environment)
                : Cluster.encrypted(environment);
    }

    @BeforeEach
    void start() {
        cluster.initRepositories();
        origin = cluster.newServer(Map.of("listen_addresses", "127.0.0.1", "wal_level", "logical"));
        origin.start();
        cluster.newDirectory("copy");
        copy = cluster.serverOn("copy");
        copy.choosePort();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String[] restore(String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        words.addAll(
                List.of("--to", copy.dataDirectory().toString(), "--start", "--port", Integer.toString(copy.port())));
        words.addAll(List.of("--set", "cluster.prod.connection=" + cluster.connection(origin)));
        words.add("--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"));
        return words.toArray(String[]::new);
    }

    /** Runs a restore while a client tries a statement every 50 ms, and returns its output. */
    private String restoredBeside(String statement, String... words) {
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        var unused = client.scheduleWithFixedDelay(
                () -> {
                    try (Connection session = copy.connect()) {
                        execute(session, statement);
                    } catch (SQLException refused) {
                        // That is what should happen.
                    }
                },
                0,
                50,
                TimeUnit.MILLISECONDS);
        try {
            return cluster.run("restore", words).said();
        } finally {
            client.shutdownNow();
        }
    }

    /** The catalog then says that the indexes were built in the order of numbers, by a library of another version. */
    private void backUpIndexesOfAnotherOrder(String... statements) throws SQLException {
        try (Connection session = origin.connect()) {
            assumeTrue(
                    text(session, "SELECT count(*) > 1 FROM pg_collation WHERE collprovider = 'i'")
                            .equals("t"),
                    "needs: a PostgreSQL with ICU");
            execute(session, "CREATE COLLATION aged (provider = icu, locale = 'en-u-kn-true')");
            execute(session, "CREATE TABLE words (word text COLLATE aged PRIMARY KEY); INSERT INTO words " + WORDS);
            execute(
                    session,
                    "CREATE TABLE letters (letter text COLLATE aged PRIMARY KEY); INSERT INTO letters VALUES ('a'), ('b')");
            for (String statement : statements) {
                execute(session, statement);
            }
            execute(
                    session,
                    "UPDATE pg_collation SET collversion = '1.2', "
                            + (cluster.major() < 17 ? "colliculocale" : "colllocale")
                            + " = 'en' WHERE collname = 'aged'");
        }
        cluster.backup(origin);
    }

    private void requireRightIndex() throws SQLException {
        try (Connection session = copy.connect()) {
            execute(session, "SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off");
            assertThat(text(
                            session,
                            "SELECT count(*) FROM (" + WORDS
                                    + ") all_ (one) WHERE EXISTS (SELECT FROM words WHERE word = one)"))
                    .isEqualTo("20000");
            assertThat(text(session, "SELECT count(*) FROM words")).isEqualTo("20000");
            assertThat(text(session, "SELECT collversion FROM pg_collation WHERE collname = 'aged'"))
                    .isNotEqualTo("1.2");
        }
    }

    @Test
    void indexInAnotherOrder_isRebuilt_beforeAClientCanAddDuplicates() throws Exception {
        backUpIndexesOfAnotherOrder();

        String said = restoredBeside("INSERT INTO words " + WORDS + " ON CONFLICT DO NOTHING", restore());

        assertThat(said.replaceAll("\\s+", " ")).contains("1 of 2 indexes had to be rebuilt: public.words_pkey");
        requireRightIndex();
    }

    @Test
    void indexThatCannotBeRebuilt_keepsTheServerClosed_alsoAfterAKill_untilTheSameCommandFinishes() throws Exception {
        backUpIndexesOfAnotherOrder(
                "UPDATE pg_index SET indisunique = false WHERE indexrelid = 'words_pkey'::regclass",
                "INSERT INTO words VALUES ('b1')",
                "UPDATE pg_index SET indisunique = true WHERE indexrelid = 'words_pkey'::regclass");

        assertThat(cluster.fails(7, "restore", restore()))
                .contains("stays closed", "words_pkey", "delete the duplicates", "--open-at-once");
        Cluster.kill(copy);
        assertThat(cluster.fails(7, "restore", restore())).contains("stays closed");
        assertThatThrownBy(copy::connect).hasMessageContaining("stays closed until its restore has finished");

        psql(
                "-c",
                "SET enable_indexscan = off; SET enable_bitmapscan = off; DELETE FROM words WHERE ctid = (SELECT max(ctid) FROM words WHERE word = 'b1')");
        cluster.run("restore", restore());
        requireRightIndex();
    }

    private void psql(String... options) {
        List<String> command = new ArrayList<>(List.of(
                cluster.clients().resolve("psql").toString(),
                "--set=ON_ERROR_STOP=1",
                cluster.connection(copy) + " options='-c session_preload_libraries= -c local_preload_libraries='"));
        command.addAll(List.of(options));
        Programs.Outcome psql = cluster.programs().run(command, cluster.directory(), Duration.ofMinutes(1));
        assertThat(psql.exit()).as(psql.said()).isZero();
    }

    @Test
    void productionWithAnotherDefaultCollation_needsStart() throws Exception {
        backUpIndexesOfAnotherOrder(
                "CREATE DATABASE aged TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'de' COLLATION_VERSION '1.2'");
        String[] plan = {
            "--to=" + copy.dataDirectory(),
            "--same-cluster",
            "--dry-run",
            "--set=cluster.prod.rehearse.pg-bin="
                    + cluster.postgres(cluster.major()).resolve("bin")
        };

        assertThat(cluster.fails(8, "restore", plan))
                .contains("database aged (version 1.2, here ", "--start", "--open-at-once");
        cluster.run(
                "restore",
                Stream.concat(Stream.of(plan), Stream.of("--open-at-once")).toArray(String[]::new));
    }

    /** The origin reaches itself through a foreign partition, and subscribes to itself. */
    private void backUpConnections() throws SQLException, IOException {
        String password =
                Files.readString(cluster.directory().resolve("password")).strip();
        try (Connection session = origin.connect()) {
            String user = text(session, "SELECT current_user");
            execute(
                    session,
                    "CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink; CREATE TABLE old_orders AS SELECT 1 AS id, 10 AS total");
            execute(
                    session,
                    "CREATE SERVER archive FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '"
                            + origin.port() + "', dbname 'postgres')");
            execute(
                    session,
                    "CREATE USER MAPPING FOR PUBLIC SERVER archive OPTIONS (user '" + user + "', password '" + password
                            + "')");
            execute(
                    session,
                    PgTde.UNENFORCED + "CREATE TABLE orders (id int, total int) PARTITION BY RANGE (id);"
                            + " CREATE FOREIGN TABLE far PARTITION OF orders DEFAULT SERVER archive OPTIONS (table_name 'old_orders')");
            execute(session, "CREATE PUBLICATION changes");
            execute(session, "SELECT pg_create_logical_replication_slot('to_shop', 'pgoutput')");
            execute(
                    session,
                    "CREATE SUBSCRIPTION to_shop CONNECTION 'host=127.0.0.1 port=" + origin.port()
                            + " dbname=postgres user=" + user + " password=" + password
                            + "' PUBLICATION changes WITH (connect = false)");
        }
        cluster.backup(origin);
    }

    private String ofOrigin() throws SQLException {
        try (Connection session = origin.connect()) {
            return text(
                    session,
                    "SELECT total || ' ' || (SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'to_shop') FROM old_orders");
        }
    }

    /** With a role that does not exist, the restore has no way in but its own. */
    @ParameterizedTest
    @ValueSource(strings = {"", " user=stranger"})
    void copy_reachesProduction_onlyAfterThePrintedCommand(String otherRole) throws Exception {
        backUpConnections();
        String[] words = restore();
        words[words.length - 2] += otherRole;

        String said = restoredBeside("UPDATE orders SET total = 0", words);

        assertThat(said.replaceAll("\\s+", " "))
                .contains("server archive in postgres", "subscription to_shop in postgres", "tidemark.connect.sql");
        try (Connection session = copy.connect()) {
            assertThatThrownBy(() -> execute(session, "UPDATE orders SET total = 0"))
                    .hasMessageContaining("disconnected-by-tidemark");
            assertThatThrownBy(() -> execute(session, "SELECT dblink_exec('archive', 'DELETE FROM old_orders')"))
                    .hasMessageContaining("disconnected-by-tidemark");
            execute(session, "BEGIN; DROP SUBSCRIPTION to_shop; ROLLBACK");
        }
        assertThat(ofOrigin()).isEqualTo("10 1");

        psql("-f", copy.dataDirectory().resolve("tidemark.connect.sql").toString());
        try (Connection session = copy.connect()) {
            execute(session, "UPDATE orders SET total = 20");
            assertThat(text(session, "SELECT subslotname FROM pg_subscription WHERE subconninfo ~ '^host=127'"))
                    .isEqualTo("to_shop");
        }
        assertThat(ofOrigin()).isEqualTo("20 1");
    }

    @Test
    void databaseUnderAnotherName_hasNeitherTheSlotNorTheServersOfItsOrigin() throws Exception {
        backUpConnections();
        Path dump = cluster.newDirectory("dump").resolve("shop.dump");

        cluster.run(
                "extract",
                "--latest",
                "--database=postgres",
                "--load-as=beside",
                "--out=" + dump,
                "--allow-plaintext-file",
                "--scratch=" + cluster.newDirectory("scratch"),
                "--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"),
                "--pg-dump=" + cluster.clients().resolve("pg_dump"),
                "--set=cluster.prod.connection=" + cluster.connection(origin));

        assertThat(cluster.programs()
                        .run(
                                List.of(cluster.clients().resolve("pg_restore").toString(), "-f-", dump.toString()),
                                cluster.directory(),
                                Duration.ofMinutes(1))
                        .output())
                .contains("slot_name = NONE", "hostaddr 'disconnected-by-tidemark'");
    }
}
