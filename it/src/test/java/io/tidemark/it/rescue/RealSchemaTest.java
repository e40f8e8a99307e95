package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs {@code extract} and {@code rehearse} on databases with triggers, large objects, views, partitions, old encodings and prepared
 * transactions. All tests share one backup, and two scripts with many tables. Each test loads into a database of its own.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RealSchemaTest {
    private static final List<String> EMPTIED = List.of("deposit", "entry", "document", "place", "spread", "paint");
    private static final List<String> DROPPED = List.of("client", "document", "place", "entry_old", "spread_0");
    private static final String EMPTY = "DELETE FROM document; TRUNCATE deposit, entry, place, spread, paint;";
    private static final String DROP = "DELETE FROM document; DROP TABLE " + String.join(", ", DROPPED) + " CASCADE;";

    private static final String TRIGGERS =
            "SELECT tgrelid::regclass, tgname, tgenabled FROM pg_trigger WHERE NOT tgisinternal ORDER BY tgrelid::regclass::text, 2;";
    private static final String LARGE_OBJECTS =
            "SELECT oid, lomowner, lomacl, md5(lo_get(oid)), obj_description(oid, 'pg_largeobject') FROM pg_largeobject_metadata ORDER BY 1;";
    private static final String DEFINITIONS = """
        SELECT relname, relkind, relowner, relacl, relam, reloptions, relispopulated, relispartition, obj_description(oid, 'pg_class'),
            pg_get_viewdef(oid), pg_get_indexdef(oid) FROM pg_class WHERE relnamespace = 'public'::regnamespace ORDER BY 1;
        SELECT conrelid::regclass::text, pg_get_constraintdef(oid), obj_description(oid, 'pg_constraint') FROM pg_constraint
            WHERE connamespace = 'public'::regnamespace ORDER BY 1, 2;""";

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Path clients;
    private final Path scratch;
    private final Path files;
    private PostgresServer server;
    private String saidOfTables;
    private int scripts;

    RealSchemaTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment);
        clients = cluster.clients();
        scratch = cluster.newDirectory("s");
        files = cluster.newDirectory("files");
    }

    @BeforeAll
    void backUpAndExtract() throws SQLException, IOException {
        cluster.initRepositories();
        server = cluster.newServer(Map.of("max_prepared_transactions", "5"), "--wal-segsize=1");
        server.start();
        sql("postgres", """
            CREATE ROLE app; CREATE ROLE reader;
            CREATE DATABASE crm OWNER app;
            CREATE DATABASE bytes TEMPLATE template0 ENCODING SQL_ASCII LOCALE 'C';
            CREATE DATABASE mule TEMPLATE template0 ENCODING MULE_INTERNAL LOCALE 'C';
            ALTER ROLE app SET search_path = public, geo, pg_catalog;""");
        try (InputStream in = Objects.requireNonNull(RealSchemaTest.class.getResourceAsStream("/real-schema.sql"))) {
            sql("crm", encryption() + new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        String odd =
                "CREATE TABLE \"größe\" (\"für\" text PRIMARY KEY); INSERT INTO \"größe\" VALUES ('Müller'), ('\u0081');";
        sql("bytes", encryption() + odd + "CREATE TABLE locked AS TABLE \"größe\"; CREATE TABLE free AS TABLE locked;");
        sql("bytes", """
            CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
            CREATE TRIGGER stamp BEFORE INSERT ON locked FOR EACH ROW EXECUTE FUNCTION stamp();""");
        sql("bytes", "CREATE DATABASE \"büro\" TEMPLATE template0 ENCODING WIN1252 LOCALE 'C';");
        sql("b%FCro", encryption() + odd);
        cluster.backup(server);
        sql("postgres", "SELECT pg_create_restore_point('sound');");
        sql("bytes", "BEGIN; TRUNCATE locked; PREPARE TRANSACTION 'für später';");
        sql("postgres", "SELECT pg_create_restore_point('locked');");
        sql("bytes", "ROLLBACK PREPARED 'für später'; DROP TABLE \"größe\";");
        sql("b%FCro", "DELETE FROM \"größe\";");
        try (Connection session = server.connect()) {
            Cluster.archiveEverything(session);
        }
        extractFromCrm(EMPTIED, "--data-only", "--out", "rows.sql");
        saidOfTables = extractFromCrm(DROPPED, "--out", "tables.sql");
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    private String encryption() {
        return cluster.isEncrypted() ? "CREATE EXTENSION pg_tde; SET default_table_access_method = tde_heap;\n" : "";
    }

    @Test
    void rows_comeBackAsTheyWere_andEachTriggerKeepsItsState() {
        String copy = copyOfCrm("triggers", EMPTY);

        assertSucceeds(load(
                copy,
                "-1",
                "-c",
                (cluster.isEncrypted() ? "GRANT SET ON PARAMETER temp_file_limit TO app; " : "") + "SET ROLE app",
                "-f",
                "rows.sql"));

        assertSameAsCrm(copy, rows("deposit", "entry", "balance", "place", "spread", "paint") + TRIGGERS);
    }

    @Test
    void rowWithoutItsParent_isRefused_andNoTriggerStaysDisabled_evenWithoutOptionsOfPsql() {
        String copy = copyOfCrm("orphans", EMPTY + "DELETE FROM account WHERE id = 2;");

        Programs.Outcome outcome = load(copy, "-v", "ON_ERROR_STOP=0", "-f", "rows.sql");

        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(3);
        assertThat(outcome.errors()).contains("violates foreign key constraint");
        assertThat(sql(copy, "SELECT count(*) FROM entry;")).isEqualTo("0");
        assertSameAsCrm(copy, TRIGGERS);
    }

    @Test
    void largeObjects_comeBackWithTheirRows_andOneThatWasChangedSinceIsKeptAndNamed() {
        String copy = copyOfCrm("objects", EMPTY + "SELECT lo_unlink(70004);");
        assertSucceeds(load(copy, "-f", "rows.sql"));
        assertSameAsCrm(copy, rows("document") + LARGE_OBJECTS);

        sql(copy, EMPTY + "SELECT lo_put(70004, 4, 'later');");
        assertThat(assertSucceeds(load(copy, "-f", "rows.sql")).errors()).contains("large object 70004");
        assertThat(sql(copy, "SELECT encode(lo_get(70004), 'escape');")).isEqualTo("pagelater");
    }

    @Test
    void droppedTablesAndPartitions_comeBackWithViewsAndForeignKeys_andTheRestIsNamed() {
        String copy = copyOfCrm("dropped", DROP);

        // pg_tde would refuse to attach the first partition of a table.
        String privilege =
                cluster.isEncrypted() ? "GRANT SET ON PARAMETER temp_file_limit, " + PgTde.ENFORCE + " TO app; " : "";
        assertSucceeds(load(copy, "-1", "-c", privilege + "SET ROLE app", "-f", "tables.sql"));

        assertSameAsCrm(
                copy,
                rows("client", "place", "entry", "spread", "balance", "client_count", "short_names")
                        + DEFINITIONS
                        + TRIGGERS
                        + LARGE_OBJECTS);
        assertThat(saidOfTables)
                .contains(
                        "function public.greeting(public.client)",
                        "policy known on table public.visit",
                        "statistics object public.together");
    }

    @Test
    void viewIndexOrForeignKeyThatNoLongerFits_isNamed_andTheTableComesBack() {
        String copy = copyOfCrm("changed", DROP + """
            INSERT INTO visit VALUES (99);
            CREATE VIEW names AS SELECT 1 AS other;
            CREATE OR REPLACE FUNCTION near(integer) RETURNS integer IMMUTABLE LANGUAGE sql AS 'SELECT distance($1)';""");

        String warnings = assertSucceeds(load(copy, "-1", "-f", "tables.sql")).errors();

        assertThat(warnings)
                .contains("public.names exists", "short_names", "visit_client_fkey", "NOT VALID", "place_near");
        assertSameAsCrm(copy, rows("client", "client_count", "place"));
    }

    @Test
    void namesAndRows_thatAreNotUnicode_comeBackByteForByte() {
        String rows = "SELECT encode(convert_to(\"für\", 'SQL_ASCII'), 'hex') FROM \"größe\" ORDER BY 1;";

        extract("--table", "größe", "--before", "drop table größe", "--out", "bytes.sql");
        assertSucceeds(load("bytes", "-1", "-f", "bytes.sql"));
        assertThat(sql("bytes", rows)).isEqualTo("4dfc6c6c6572\n81");

        String said = extract(
                "--table", "büro.public.größe", "--name", "sound", "--data-only", "--json", "--out", "windows.sql");
        assertThat(said)
                .containsPattern("\"encoding\": ?\"WIN1252\"")
                .contains("\"leftOut\"")
                .doesNotContain("storedNames");
        assertSucceeds(load("b%FCro", "-1", "-f", "windows.sql"));
        assertThat(sql("b%FCro", rows)).isEqualTo("4dfc6c6c6572\n81");
    }

    @Test
    void copyThatIsPrintedForACsvFile_namesTheEncodingOfTheDatabase() {
        assertThat(extract("--table", "bytes.public.free", "--name", "sound", "--out", "free.csv"))
                .contains("FROM STDIN (FORMAT csv, HEADER, ENCODING sql_ascii)");
    }

    @Test
    void tableThatAPreparedTransactionLocks_isExtracted_asCsvInItsOwnEncoding() throws IOException {
        String said = extract("--table", "bytes.public.locked", "--name", "locked", "--out", "locked.csv");

        assertThat(said)
                .contains(
                        "prepared transaction",
                        "encoding SQL_ASCII",
                        "fires the triggers stamp",
                        "again with --format sql --data-only")
                .as("a printed COPY would fire the trigger")
                .doesNotContain("FROM STDIN");
        assertThat(Files.readString(files.resolve("locked.csv"), StandardCharsets.ISO_8859_1))
                .isEqualTo("für\nMüller\n\u0081\n");
    }

    @Test
    void rehearsal_passes_andNamesTheIndexThatPostgresCannotCheck() {
        String said =
                run("rehearse", "--name", "locked", "--sql", "bytes: SELECT count(*) = 2, min(l::text) FROM locked l");

        assertThat(said)
                .contains("amcheck in büro", "amcheck in mule", "Müller", "prepared transaction")
                .containsPattern("not checked.*public.place_far")
                .doesNotContain("place_pkey");
    }

    private static String rows(String... tables) {
        return Stream.of(tables)
                .map(table -> "SELECT t::text FROM " + table + " t ORDER BY 1;")
                .collect(Collectors.joining());
    }

    private String copyOfCrm(String name, String mistake) {
        sql("postgres", "CREATE DATABASE " + name + " TEMPLATE crm OWNER app;");
        sql(name, "SET ROLE app; SET search_path = public, geo;" + mistake);
        return name;
    }

    private void assertSameAsCrm(String copy, String queries) {
        String withPath = "SET search_path = public, geo;" + queries;
        assertThat(sql(copy, withPath)).isEqualTo(sql("crm", withPath));
    }

    private String extractFromCrm(List<String> tables, String... options) {
        List<String> words = new ArrayList<>(List.of("--database", "crm", "--name", "sound"));
        tables.forEach(table -> words.addAll(List.of("--table", table)));
        words.addAll(List.of(options));
        return extract(words.toArray(String[]::new));
    }

    private String extract(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of(
                "--allow-plaintext-file",
                "--pg-dump",
                clients.resolve("pg_dump").toString()));
        return run("extract", words.toArray(String[]::new));
    }

    /** A shell script keeps the arguments in UTF-8, whatever locale the test has. */
    private String run(String verb, String... options) {
        Product product = cluster.product();
        String command = Stream.concat(
                        Stream.of(product.launcher(), verb, "--config", product.configuration(), "--scratch", scratch),
                        Stream.of(options))
                .map(ShellWord::of)
                .collect(Collectors.joining(" ", "exec ", "\n"));
        Path file = cluster.newFile("command-" + scripts++, command.getBytes(StandardCharsets.UTF_8));
        Programs.Outcome outcome = cluster.programs().run(List.of("sh", file.toString()), files, Duration.ofMinutes(5));
        System.out.println(outcome.said());
        return assertSucceeds(outcome).said();
    }

    /** Each character of the statements stands for one byte. */
    private String sql(String database, String statements) {
        Path file = cluster.newFile("statements-" + scripts++, statements.getBytes(StandardCharsets.ISO_8859_1));
        return assertSucceeds(load(database, "-qAt", "-f", file.toString()))
                .output()
                .strip();
    }

    /** @param database as in a URI */
    private Programs.Outcome load(String database, String... options) {
        String parameters = cluster.connection(server).replace(' ', '&');
        List<String> words = new ArrayList<>(List.of(
                clients.resolve("psql").toString(),
                "-X",
                "-d",
                "postgresql://?" + parameters + "&client_encoding=SQL_ASCII&dbname=" + database,
                "-v",
                "ON_ERROR_STOP=1"));
        words.addAll(List.of(options));
        return environment.programs().run(words, files, Duration.ofMinutes(1));
    }

    private static Programs.Outcome assertSucceeds(Programs.Outcome outcome) {
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome;
    }
}
