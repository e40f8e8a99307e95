package io.tidemark.it.rescue;

import static io.tidemark.it.rescue.UndoBench.commands;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brings whole databases back into the running cluster, with the commands that {@code extract} prints. */
@ExtendWith(TestEnvironment.Provided.class)
final class DatabaseDumpTest {
    private static final String ODD = "-o'dd \"a=b\" $x \\ größer";
    private static final String OTHER = "--host=elsewhere 'x' `id`";

    /** The WAL has a sequence some values ahead, unless it was set. */
    private static final String CONTENT = """
        CREATE TABLE orders (id serial PRIMARY KEY, note text);
        INSERT INTO orders (note) SELECT 'secret row ' || i || md5(i::text) FROM generate_series(1, 20000) i;
        SELECT setval('orders_id_seq', 30000);
        CREATE TABLE events (day integer PRIMARY KEY) PARTITION BY RANGE (day);
        CREATE TABLE early PARTITION OF events DEFAULT;
        INSERT INTO events SELECT generate_series(1, 80);
        CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM orders;
        ALTER TABLE orders OWNER TO "the keeper", ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
        GRANT SELECT ON orders TO clerk;
        SELECT lo_from_bytea(4711, 'large')""";

    private static final String PROPERTIES = """
        REVOKE ALL ON DATABASE @ FROM PUBLIC;
        GRANT CONNECT, TEMP ON DATABASE @ TO clerk WITH GRANT OPTION;
        SET ROLE clerk; GRANT CONNECT ON DATABASE @ TO guest; RESET ROLE;
        ALTER DATABASE @ SET search_path = "$user", "Mixed, ""Case", public;
        ALTER DATABASE @ SET default_transaction_read_only = on;
        ALTER DATABASE @ SET app.motto = E'it''s a=b, \\\\ $$ größer\\nnext';
        ALTER ROLE clerk IN DATABASE @ SET work_mem = '7MB';
        ALTER ROLE guest IN DATABASE @ SET search_path = '';
        ALTER DATABASE @ CONNECTION LIMIT 17;
        COMMENT ON DATABASE @ IS E'two\\nlines'""";

    private static final String DEFINITION = """
        SELECT concat_ws(' ', to_jsonb(d) - 'oid' - 'datname' - 'datfrozenxid' - 'datminmxid', shobj_description(oid, 'pg_database'),
            ARRAY(SELECT setrole || setconfig::text FROM pg_db_role_setting WHERE setdatabase = d.oid ORDER BY 1))
        FROM pg_database d WHERE datname = current_database()""";

    private UndoBench bench;

    @ParameterizedTest
    @ValueSource(strings = {"plain", "pg_tde"})
    void droppedDatabase_comesBack_whileTheOthersKeepTheirLaterCommits(String kind, TestEnvironment given)
            throws Exception {
        Cluster cluster = kind.equals("plain") ? Cluster.of(given).withoutPgTde() : Cluster.encrypted(given);
        try (UndoBench made = begin(given, cluster)) {
            create("shop", "LOCALE_PROVIDER icu ICU_LOCALE 'de' ICU_RULES '&a < g'", "");
            create(ODD, "LOCALE_PROVIDER builtin BUILTIN_LOCALE 'C.UTF-8'", "");
            create("old", "ENCODING 'LATIN1' LC_COLLATE 'C' LC_CTYPE 'C' TABLESPACE \"far away\"", "");
            cluster.backup(made.server);
            run("shop", "BEGIN READ WRITE; INSERT INTO orders VALUES (0, 'after the backup'); COMMIT");
            List<String> shop = state("shop");
            List<String> odd = state(ODD);
            List<String> old = state("old");
            run("postgres", "ALTER DATABASE shop ALLOW_CONNECTIONS false");
            run("postgres", "DROP DATABASE shop");
            run("postgres", "DROP DATABASE " + quoted(ODD));
            run("postgres", "CREATE TABLE later AS SELECT 1 AS one");

            String said = extract(0, "--before", "drop database shop", "--out", "shop.dump")
                    .output();
            assertThat(said).contains("these roles must exist: clerk, guest, the keeper", "allowed no connections");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made.files.resolve("shop.dump"))))
                    .isEqualTo("rw-------");
            load(said);
            assertThat(state("shop")).isEqualTo(shop);
            assertThat(made.shell(commands(said)).errors()).contains("already exists");
            assertThat(state("shop")).as("after a second run of the commands").isEqualTo(shop);

            load(extract(0, "--before", "drop database " + quoted(ODD), "--out=-", "--dry-run")
                    .output());
            assertThat(state(ODD)).as("through a pipe").isEqualTo(odd);

            String json = extract(0, "--database=old", "--load-as=" + OTHER, "--out=it's a.dump", "--json")
                    .output();
            bench.must(JsonParser.parseString(json)
                    .getAsJsonObject()
                    .get("commands")
                    .getAsString());
            assertThat(state(OTHER)).as("under another name").isEqualTo(old);
            assertThat(state("old")).isEqualTo(old);
            assertThat(texts("postgres", "TABLE later")).containsExactly("1");
            if (cluster.isEncrypted()) {
                requireEncrypted("shop", ODD, OTHER);
                plaintextIsRefused();
            }
        }
    }

    @Test
    void databasesWithKeysOfTheirOwn_getThemAgain_evenIfTheScratchServerHadOthers(TestEnvironment given)
            throws Exception {
        try (UndoBench made = begin(given, Cluster.encrypted(given))) {
            Path ring = made.cluster.newDirectory("it's own").resolve("ring.per");
            String own = """
                SELECT %1$spg_tde_add_database_key_provider_file('its own', $$%2$s$$);
                SELECT %1$spg_tde_create_key_using_database_key_provider('%3$s', 'its own');
                SELECT %1$spg_tde_set_key_using_database_key_provider('%3$s', 'its own');""";
            create("tenant", "", "CREATE EXTENSION pg_tde;" + own.formatted("", ring, "one"));
            create("shared", "", "");
            create("global", "", """
                CREATE EXTENSION pg_tde; SELECT pg_tde_create_key_using_global_key_provider('apart', 'ring');
                SELECT pg_tde_set_key_using_global_key_provider('apart', 'ring');""");
            made.cluster.backup(made.server);
            create(
                    "late",
                    "",
                    "CREATE SCHEMA tde; CREATE EXTENSION pg_tde SCHEMA tde;" + own.formatted("tde.", ring, "l$"));
            run("tenant", """
                BEGIN READ WRITE; SELECT pg_tde_create_key_using_database_key_provider('two', 'its own');
                SELECT pg_tde_set_key_using_database_key_provider('two', 'its own'); COMMIT""");
            try (Connection session = made.server.connect()) {
                PgTde.rotate(session, "second", "ring");
            }
            for (String database : List.of("tenant", "shared", "global", "late")) {
                List<String> before = state(database);
                String key = key(database);
                run("postgres", "DROP DATABASE " + database);
                Path away = database.equals("tenant") ? Files.move(ring, ring.resolveSibling("away")) : ring;
                Programs.Outcome outcome = extract(0, "--before=drop database " + database, "--out=" + database);
                Files.move(away, ring);

                assertThat(outcome.errors().contains("throw-away")).isEqualTo(database.equals("tenant"));
                assertThat(outcome.output().contains("default principal key")).isEqualTo(database.equals("shared"));
                load(outcome.output());
                assertThat(key(database)).isEqualTo(key);
                assertThat(state(database)).as(database).isEqualTo(before);
            }
            requireEncrypted("tenant", "shared", "global", "late");
        }
    }

    @Test
    void dumpThatIsCutShort_neverEndsWithZero(TestEnvironment given) throws Exception {
        try (UndoBench made = begin(given, Cluster.of(given))) {
            create("shop", "", "");
            run("shop", "BEGIN READ WRITE; CREATE UNLOGGED TABLE cache (); COMMIT");
            // This pg_dump writes everything, and is then killed.
            Path killed = made.cluster.newFile(
                    "pg_dump",
                    ("#!/bin/sh\n" + made.pgDump + " \"$@\"\n[ \"$1\" = --version ] || kill -9 $$\n")
                            .getBytes(StandardCharsets.UTF_8));
            Files.setPosixFilePermissions(killed, PosixFilePermissions.fromString("rwxr-xr-x"));

            assertThat(made.extract(7, "--database=shop", "--out=shop.dump", "--pg-dump=" + killed)
                            .errors())
                    .contains("no file was made");
            assertThat(made.files).isEmptyDirectory();
            assertThat(piped(killed, "| pg_restore -f /dev/null").errors())
                    .contains("tidemark ended with 7", "is incomplete", "pg_restore: error");
            for (String reader : List.of("| head -c 100 >/dev/null", ">/dev/full")) {
                assertThat(piped(made.pgDump, reader).errors())
                        .containsPattern("tidemark ended with [1-9]")
                        .contains("is incomplete");
            }
            String said = piped(made.pgDump, ">whole.dump").errors();
            assertThat(said).contains("tidemark ended with 0", "unlogged tables come back empty: public.cache");
            run("postgres", "DROP DATABASE shop");
            bench.must("{ " + commands(said.substring(0, said.indexOf("tidemark ended"))) + "} <whole.dump");
            assertThat(texts("shop", "SELECT count(*) FROM orders")).containsExactly("20000");
            refusals();
        }
    }

    private void refusals() throws SQLException {
        assertThat(extract(8, "--database=shop", "--out=whole.dump").errors()).contains("is not overwritten");
        assertThat(extract(2, "--out=a.dump").errors()).contains("--database");
        assertThat(extract(2, "--database=shop", "--out=a.sql").errors()).contains("--table");
        assertThat(extract(2, "--database=none", "--out=a.dump").errors()).contains("no such database");
        assertThat(extract(2, "--database=shop", "--out=-", "--json").errors()).contains("standard output");
        assertThat(extract(2, "--database=shop", "--out=a", "--load-as=").errors())
                .contains("63 bytes");
        assertThat(extract(2, "--table=orders", "--out=a.csv", "--load-as=b").errors())
                .contains("--load-as");
        assertThat(extract(2, "--table=orders", "--out=a", "--format=custom").errors())
                .contains("whole database");
    }

    private UndoBench begin(TestEnvironment given, Cluster cluster) throws SQLException {
        bench = new UndoBench(given, cluster);
        run("postgres", "CREATE ROLE \"the keeper\"; CREATE ROLE clerk; CREATE ROLE guest");
        run("postgres", "CREATE TABLESPACE \"far away\" LOCATION '" + cluster.newDirectory("far") + "'");
        return bench;
    }

    /** @param keys statements that set pg_tde up; empty for the default key */
    private void create(String name, String options, String keys) throws SQLException {
        run("postgres", "CREATE DATABASE " + quoted(name) + " TEMPLATE template0 OWNER \"the keeper\" " + options);
        String first = keys.isEmpty() && bench.cluster.isEncrypted() ? "CREATE EXTENSION pg_tde;" : keys;
        run(name, first + CONTENT + ";" + PROPERTIES.replace("@", quoted(name)));
    }

    /** Returns what the cluster knows about a database, and its dump. */
    private List<String> state(String database) throws SQLException {
        List<String> state = new ArrayList<>(texts(database, DEFINITION));
        String target = bench.cluster.connection(bench.server) + " dbname=" + database.replaceAll("[ '\\\\]", "\\\\$0");
        String dump = bench.must("pg_dump -E UTF8 -d " + ShellWord.of(target)).output();
        assertThat(dump.contains("secret row 20000"))
                .as("the dump has the rows")
                .isTrue();
        dump.lines().filter(line -> !line.matches("\\\\(un)?restrict .*")).forEach(state::add);
        return state;
    }

    private String key(String database) throws SQLException {
        return texts(
                        database,
                        "SELECT key_name || ' of ' || provider_name FROM " + schema(database) + ".pg_tde_key_info()")
                .get(0);
    }

    private static String schema(String database) {
        return database.equals("late") ? "tde" : "public";
    }

    private void requireEncrypted(String... databases) throws SQLException, IOException {
        for (String database : databases) {
            assertThat(texts(database, """
                    SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'i', 'm', 'S')
                        AND %s.pg_tde_is_encrypted(oid)""".formatted(schema(database))))
                    .as(database)
                    .contains("orders", "orders_pkey", "orders_id_seq", "early", "early_pkey", "counted");
        }
        run("postgres", "CHECKPOINT");
        for (Path place :
                List.of(bench.server.dataDirectory(), bench.cluster.directory().resolve("far"))) {
            assertThat(PlaintextSearch.in(place, Pattern.compile("secret row [0-9]")))
                    .isEmpty();
        }
    }

    private void plaintextIsRefused() {
        for (String out : List.of("--out=none.dump", "--out=-")) {
            Programs.Outcome outcome = bench.cluster
                    .product()
                    .in(bench.files)
                    .run("extract", "--database=old", "--scratch=" + scratch(), out);
            assertThat(outcome.exit()).as(outcome.said()).isEqualTo(8);
            assertThat(outcome.errors()).contains("--allow-plaintext-file");
            assertThat(outcome.output()).isEmpty();
        }
        assertThat(bench.files).isDirectoryNotContaining("glob:**{none.dump,.partial}");
    }

    private Path scratch() {
        return bench.cluster.directory().resolve("s");
    }

    private Programs.Outcome extract(int exit, String... options) throws SQLException {
        return bench.rescue(exit, options);
    }

    private Programs.Outcome piped(Path pgDump, String reader) {
        Programs.Outcome outcome = bench.shell(
                "{ %s extract --config %s --database shop --out - --allow-plaintext-file --scratch %s --pg-dump %s --set %s; echo tidemark ended with $? >&2; } %s"
                        .formatted(
                                bench.cluster.product().launcher(),
                                bench.cluster.product().configuration(),
                                scratch(),
                                pgDump,
                                ShellWord.of("cluster.prod.connection=" + bench.cluster.connection(bench.server)),
                                reader));
        assertThat(scratch()).isEmptyDirectory();
        return outcome;
    }

    private void load(String said) {
        bench.must(commands(said));
    }

    private Connection connect(String database) throws SQLException {
        return bench.server.connect(URLEncoder.encode(database, StandardCharsets.UTF_8));
    }

    private void run(String database, String statements) throws SQLException {
        try (Connection session = connect(database)) {
            Cluster.execute(session, statements);
        }
    }

    private List<String> texts(String database, String query) throws SQLException {
        try (Connection session = connect(database)) {
            return Cluster.texts(session, query);
        }
    }

    private static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }
}
