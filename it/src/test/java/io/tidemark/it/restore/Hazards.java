package io.tidemark.it.restore;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** An origin with objects that do harm in a restored server until it is corrected. With {@code -Dtidemark.pg_tde} it is encrypted. */
public final class Hazards implements AutoCloseable {
    static final String WORDS = "SELECT chr(97 + i % 26) || i FROM generate_series(1, 20000) i";

    static final String ADD_A_DUPLICATE =
            "UPDATE pg_index SET indisunique = false WHERE indexrelid = 'words_pkey'::regclass;"
                    + " INSERT INTO words VALUES ('b1'); UPDATE pg_index SET indisunique = true WHERE indexrelid = 'words_pkey'::regclass";
    static final String DELETE_THE_DUPLICATE = "SET enable_indexscan = off; SET enable_bitmapscan = off;"
            + " DELETE FROM words WHERE ctid = (SELECT max(ctid) FROM words WHERE word = 'b1')";

    /** Adds no row, unless it uses the index before that is rebuilt. */
    public static final String INSERT_AGAIN = "INSERT INTO words " + WORDS + " ON CONFLICT DO NOTHING";

    final Cluster cluster;
    final PostgresServer origin;

    Hazards(TestEnvironment environment) {
        this(System.getProperty("tidemark.pg_tde") == null ? Cluster.of(environment) : Cluster.encrypted(environment));
    }

    Hazards(Cluster cluster) {
        this.cluster = cluster;
        cluster.giveDirectory();
        cluster.initRepositories();
        origin = cluster.newServer(Map.of("listen_addresses", "127.0.0.1", "wal_level", "logical"));
        origin.start();
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** Returns the server of an empty directory, with a port. */
    PostgresServer newCopy(String name) {
        cluster.newDirectory(name);
        PostgresServer copy = cluster.serverOn(name);
        copy.choosePort();
        return copy;
    }

    /** Returns the options of a restore. {@code --start} brings the port with it. */
    String[] restore(PostgresServer to, String... more) {
        List<String> words = new ArrayList<>(List.of(more));
        if (!words.contains("--in-place")) {
            words.add("--to=" + to.dataDirectory());
        }
        if (words.contains("--start")) {
            words.add("--port=" + to.port());
        }
        if (words.stream().noneMatch(word -> word.contains(".connection="))) {
            words.add("--set=cluster.prod.connection=" + cluster.connection(origin));
        }
        words.add("--pg-bin=" + cluster.postgres(cluster.major()).resolve("bin"));
        return words.toArray(String[]::new);
    }

    /** Opens a superuser's session. */
    public interface Login {
        Connection connect() throws SQLException;
    }

    /** Runs steps while a superuser tries each statement every 50 ms. */
    public static <T> T besideWriter(Login server, List<String> statements, Callable<T> steps) throws Exception {
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        var unused = client.scheduleWithFixedDelay(
                () -> statements.forEach(statement -> {
                    try (Connection session = server.connect()) {
                        execute(session, statement);
                    } catch (SQLException refused) {
                        // That is what should happen.
                    }
                }),
                0,
                50,
                TimeUnit.MILLISECONDS);
        try {
            return steps.call();
        } finally {
            client.shutdown();
            assertThat(client.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    void sortInAnotherOrder(String... statements) throws SQLException {
        try (Connection session = origin.connect()) {
            sortInAnotherOrder(session, cluster.major(), statements);
        }
    }

    /** The catalog then says that indexes and partitions were filled in the order of numbers, by a library of another version. */
    public static void sortInAnotherOrder(Connection session, int major, String... statements) throws SQLException {
        assumeTrue(
                text(session, "SELECT count(*) > 1 FROM pg_collation WHERE collprovider = 'i'")
                        .equals("t"),
                "needs: a PostgreSQL with ICU");
        execute(session, PgTde.UNENFORCED + """
                CREATE COLLATION aged (provider = icu, locale = 'en-u-kn-true');
                CREATE TABLE words (word text COLLATE aged PRIMARY KEY, seen integer DEFAULT 0); INSERT INTO words %1$s;
                CREATE TABLE letters (letter text COLLATE aged PRIMARY KEY); INSERT INTO letters VALUES ('a'), ('b');
                CREATE TABLE shelves (word text COLLATE aged) PARTITION BY RANGE (word);
                CREATE TABLE low PARTITION OF shelves FOR VALUES FROM (MINVALUE) TO ('c5000');
                CREATE TABLE high PARTITION OF shelves FOR VALUES FROM ('c5000') TO (MAXVALUE);
                INSERT INTO shelves %1$s""".formatted(WORDS));
        for (String statement : statements) {
            execute(session, statement);
        }
        execute(
                session,
                "UPDATE pg_collation SET collversion = '1.2', "
                        + (major < 17 ? "colliculocale" : "colllocale")
                        + " = 'en' WHERE collname = 'aged'");
    }

    public static void requireRightOrder(PostgresServer server) throws SQLException {
        try (Connection session = server.connect()) {
            requireRightOrder(session);
        }
    }

    public static void requireRightOrder(Connection session) throws SQLException {
        execute(session, "SET enable_seqscan = off; SET enable_hashjoin = off; SET enable_mergejoin = off");
        assertThat(text(
                        session,
                        "SELECT count(*) FROM (" + WORDS
                                + ") all_ (one) WHERE EXISTS (SELECT FROM words WHERE word = one)"))
                .isEqualTo("20000");
        assertThat(text(session, "SELECT count(*) FROM words")).isEqualTo("20000");
        assertThat(
                        text(
                                session,
                                "SELECT (SELECT count(*) FROM shelves WHERE word < 'c5000') + (SELECT count(*) FROM shelves WHERE word >= 'c5000')"))
                .isEqualTo("20000");
        assertThat(text(session, "SELECT collversion FROM pg_collation WHERE collname = 'aged'"))
                .isNotEqualTo("1.2");
    }

    /** Returns a connection string for the origin, as a constant of SQL. */
    String address() throws IOException {
        return "'host=127.0.0.1 port=" + origin.port() + " dbname=postgres user=postgres password=" + password() + "'";
    }

    private String password() throws IOException {
        return Files.readString(cluster.directory().resolve("password")).strip();
    }

    /** The origin reaches itself through dblink and a foreign partition, and subscribes to itself. */
    void connect() throws SQLException, IOException {
        try (Connection session = origin.connect()) {
            execute(session, PgTde.UNENFORCED + """
                CREATE EXTENSION postgres_fdw; CREATE EXTENSION dblink; CREATE TABLE old_orders AS SELECT 1 AS id, 10 AS total;
                CREATE SERVER archive FOREIGN DATA WRAPPER postgres_fdw OPTIONS (host '127.0.0.1', port '%d', dbname 'postgres');
                CREATE USER MAPPING FOR PUBLIC SERVER archive OPTIONS (user 'postgres', password '%s');
                CREATE TABLE orders (id int, total int) PARTITION BY RANGE (id);
                CREATE FOREIGN TABLE far PARTITION OF orders DEFAULT SERVER archive OPTIONS (table_name 'old_orders');
                CREATE PUBLICATION changes""".formatted(origin.port(), password()));
            execute(session, "SELECT pg_create_logical_replication_slot('to_shop', 'pgoutput')");
            execute(
                    session,
                    "CREATE SUBSCRIPTION to_shop CONNECTION " + address() + " PUBLICATION changes WITH (connect = false"
                            + (cluster.major() < 19 ? ")" : ", retain_dead_tuples = true)"));
        }
    }

    /** Returns the total of the old order, and the number of slots. */
    String ofOrigin() throws SQLException {
        try (Connection session = origin.connect()) {
            return text(
                    session,
                    "SELECT total || ' ' || (SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'to_shop') FROM old_orders");
        }
    }

    /** Runs psql as a superuser, who passes the gate. */
    void psql(String connection, String... options) {
        List<String> command = new ArrayList<>(List.of(
                cluster.clients().resolve("psql").toString(),
                "--set=ON_ERROR_STOP=1",
                connection + " options='-c session_preload_libraries= -c local_preload_libraries='"));
        command.addAll(List.of(options));
        Programs.Outcome psql = cluster.programs().run(command, cluster.directory(), Duration.ofMinutes(1));
        assertThat(psql.exit()).as(psql.said()).isZero();
    }
}
