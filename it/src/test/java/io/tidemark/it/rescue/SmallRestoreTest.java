package io.tidemark.it.rescue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code extract} restores only the files of its tables, whatever has happened to them since the backup, or else says why it cannot. */
@ExtendWith(TestEnvironment.Provided.class)
final class SmallRestoreTest {
    /** The last row is in the TOAST table. Each row has the first name of its table, so that no table can stand in for another. */
    private static final String TABLE = """
            CREATE TABLE %1$s (id integer PRIMARY KEY, note text);
            ALTER TABLE %1$s ALTER note SET STORAGE EXTERNAL;
            INSERT INTO %1$s SELECT i, repeat('%1$s ' || i, CASE i WHEN 300 THEN 900 ELSE 5 END) FROM generate_series(1, 300) i;
            """;

    private static final long FILLER_BYTES = 1000 * 8192;
    private static final String FILLER = """
            CREATE TABLE filler (id integer PRIMARY KEY, note text) WITH (fillfactor = 10);
            INSERT INTO filler SELECT i, repeat('x', 800) FROM generate_series(1, 1000) i;
            """;

    private UndoBench bench;
    private int files;

    @ParameterizedTest
    @ValueSource(strings = {"plain", "pg_tde"})
    void tables_thatWereRewrittenRenamedOrAttached_comeBackWithoutTheOthers(String kind, TestEnvironment environment)
            throws Exception {
        try (UndoBench made = bench(kind, environment);
                Connection session = newDatabase("shop")) {
            List<String> first =
                    List.of("kept", "vacuumed", "clustered", "emptied", "retyped", "moved", "one", "other");
            create(session, first);
            create(session, List.of("old_name", "late_name", "part", "late_part", "child", "far.away"));
            Cluster.execute(session, FILLER + """
                    CREATE TABLE parent (id integer NOT NULL, note text) PARTITION BY RANGE (id);
                    CREATE TABLE ancestor (id integer, note text);
                    UPDATE late_part SET id = id + 1000;
                    CREATE SEQUENCE counter; SELECT setval('counter', 7000);
                    CREATE TABLE papers (id integer, note oid);
                    INSERT INTO papers VALUES (1, lo_from_bytea(0, 'old paper'));
                    CREATE MATERIALIZED VIEW both_tables AS SELECT id FROM kept JOIN filler USING (id)""");
            String full = backup();
            withoutPageImages(session);

            each(
                    session,
                    "UPDATE filler SET note = 'changed' WHERE id % 10 = 0",
                    "VACUUM filler",
                    "UPDATE kept SET note = 'changed' WHERE id = 7",
                    "ALTER TABLE kept ALTER id SET DEFAULT nextval('counter')",
                    "VACUUM FULL vacuumed",
                    "CLUSTER clustered USING clustered_pkey",
                    "TRUNCATE emptied; INSERT INTO emptied VALUES (1, 'after the truncation')",
                    "ALTER TABLE retyped ALTER id TYPE bigint",
                    "BEGIN; TRUNCATE kept; ROLLBACK",
                    "CREATE TABLESPACE space LOCATION '" + made.cluster.newDirectory("space") + "'",
                    "ALTER TABLE moved SET TABLESPACE space",
                    "ALTER TABLE one RENAME TO swapped; ALTER TABLE other RENAME TO one",
                    "ALTER TABLE old_name RENAME TO new_name",
                    "ALTER SCHEMA far RENAME TO near",
                    PgTde.UNENFORCED + "ALTER TABLE parent ATTACH PARTITION part FOR VALUES FROM (0) TO (1000); RESET "
                            + PgTde.ENFORCE,
                    "VACUUM FULL pg_class, pg_namespace, pg_inherits, pg_depend, pg_attribute, pg_rewrite, pg_largeobject",
                    "ALTER TABLE child INHERIT ancestor");
            List<String> tables = new ArrayList<>(first.subList(0, 7));
            tables.addAll(List.of("new_name", "near.away", "parent", "ancestor", "papers"));
            JsonObject small = extract(session, tables);
            assertThat(script(small))
                    .contains("CREATE MATERIALIZED VIEW public.both_tables", "numeric := 7000")
                    .contains(Cluster.text(session, "SELECT encode('old paper', 'hex')"));
            JsonObject whole = extract(session, List.of("kept"), "--whole-database");
            assertThat(whole.get("wholeDatabase").getAsString()).contains("--whole-database");
            requireSmall(small, whole);

            // This backup is incremental, and has the catalogs and some tables in their new files.
            assertThat(backup()).isNotEqualTo(full);
            each(
                    session,
                    "UPDATE moved SET note = 'changed' WHERE id = 7",
                    "ALTER TABLE late_name RENAME TO last_name",
                    "ALTER TABLE parent ATTACH PARTITION late_part FOR VALUES FROM (1000) TO (2000)");
            tables.add("last_name");
            requireSmall(extract(session, tables, "--data-only"), whole);

            undo(session, whole);
        }
    }

    /** The table {@code filler} is a hole, although the rows refer to it. */
    private void undo(Connection session, JsonObject whole) throws SQLException {
        each(
                session,
                "ALTER TABLE kept ADD FOREIGN KEY (id) REFERENCES moved ON DELETE CASCADE",
                "ALTER TABLE moved ADD FOREIGN KEY (id) REFERENCES filler",
                "ALTER TABLE moved SET TABLESPACE pg_default");
        List<String> tables = List.of("moved", "kept", "parent", "papers");
        List<String> before = rows(session, tables);
        String xid = UndoBench.commit(
                session,
                "DELETE FROM moved WHERE id > 250; UPDATE parent SET id = id + 1500 WHERE id < 9;"
                        + " SELECT lo_unlink(note) FROM papers; DELETE FROM papers");
        JsonObject undone = json("--undo", "--database", "shop", "--xid", xid, "--out", "undo.sql");
        requireSmall(undone, whole);
        Programs.Outcome loaded = bench.psqlIn("shop", "undo.sql");
        assertThat(loaded.exit()).as(loaded.said()).isZero();
        assertThat(rows(session, tables)).isEqualTo(before);
        assertThat(Cluster.text(session, "SELECT encode(lo_get(note), 'escape') FROM papers"))
                .isEqualTo("old paper");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "pg_tde"})
    void databases_thatReplayCopiesOrMoves_keepTheirTables_andACopyOfAHoleIsAHole(
            String kind, TestEnvironment environment) throws Exception {
        try (UndoBench made = bench(kind, environment);
                Connection admin = made.server.connect()) {
            try (Connection session = newDatabase("model")) {
                // pg_tde cannot copy or move the files of encrypted tables.
                Cluster.execute(session, PgTde.UNENFORCED + "SET default_table_access_method = heap");
                create(session, List.of("item"));
                Cluster.execute(session, FILLER);
            }
            backup();
            each(
                    admin,
                    "CREATE DATABASE copied TEMPLATE model STRATEGY file_copy",
                    "CREATE DATABASE logged TEMPLATE model STRATEGY wal_log",
                    "CREATE TABLESPACE space LOCATION '" + made.cluster.newDirectory("space") + "'",
                    "ALTER DATABASE copied SET TABLESPACE space");
            try (Connection logged = made.server.connect("logged");
                    Connection copied = made.server.connect("copied")) {
                assertThat(extract(logged, List.of("item"), "--data-only").has("wholeDatabase"))
                        .isFalse();
                Cluster.execute(copied, "ALTER TABLE item RENAME TO thing; DELETE FROM thing WHERE id = 7");
                JsonObject small = extract(copied, List.of("thing"), "--data-only");

                // Only the recovered server shows that the table belongs to an extension now.
                Cluster.execute(copied, "ALTER EXTENSION plpgsql ADD TABLE filler");
                JsonObject whole = extract(copied, List.of("thing"), "--data-only");
                assertThat(whole.get("wholeDatabase").getAsString())
                        .isEqualTo("public.filler is needed, and its file was left out");
                requireSmall(small, whole);
            }
        }
    }

    @Test
    void queryThatNobodyHasForeseen_failsOnAHole_andGetsTheWholeDatabase(TestEnvironment environment) throws Exception {
        try (UndoBench made = bench("plain", environment);
                Connection session = newDatabase("shop")) {
            create(session, List.of("item"));
            Cluster.execute(session, FILLER);
            backup();
            Path counts = made.files.resolve("counts");
            Path program = Files.writeString(made.files.resolve("pg_dump"), """
                    #!/bin/sh
                    [ "$1" = --version ] || '%s' -XAtc 'SELECT count(*) FROM public.filler' >>'%s' || exit 1
                    exec '%s' "$@"
                    """.formatted(
                            made.pgDump.resolveSibling("psql"), counts, made.pgDump));
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));

            Programs.Outcome outcome = made.extract(
                    0, "--table", "shop.public.item", "--pg-dump", program.toString(), "--out", "item.sql");

            // One dump is the script, and the other one tells what its load must give.
            assertThat(Files.readAllLines(counts)).containsOnly("1000");
            assertThat(outcome.errors())
                    .contains(
                            "the whole database is restored, because the server has asked for a file that was left out");
        }
    }

    @Test
    void transactionThatBeganBeforeTheBackup_isUndoneFromTheWholeDatabase(TestEnvironment environment)
            throws Exception {
        try (UndoBench made = bench("plain", environment);
                Connection session = newDatabase("shop")) {
            List<String> tables = List.of("early", "late");
            create(session, tables);
            List<String> before = rows(session, tables);
            Cluster.execute(session, "BEGIN; DELETE FROM early WHERE id < 9");
            String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
            backup();
            Cluster.execute(session, "DELETE FROM late WHERE id < 9; COMMIT");

            JsonObject undone = json("--undo", "--database", "shop", "--xid", xid, "--out", "undo.sql");

            assertThat(undone.get("wholeDatabase").getAsString()).contains("may have begun before the backup");
            assertThat(made.psqlIn("shop", "undo.sql").exit()).isZero();
            assertThat(rows(session, tables)).isEqualTo(before);
        }
    }

    @Test
    void pageThatTheBackupLacks_isNotPassedOver_inAWantedTable(TestEnvironment environment) throws Exception {
        // Without checksums, ignore_invalid_pages is on for the databases that are left out, so also in the whole
        // restore.
        try (UndoBench made =
                new UndoBench(environment, Cluster.ofNewest(environment).withoutPgTde(), 4, "--no-data-checksums")) {
            bench = made;
            Path file;
            try (Connection session = newDatabase("shop")) {
                create(session, List.of("item"));
                each(session, FILLER, "VACUUM FREEZE", "CREATE DATABASE left_out");

                file = made.server
                        .dataDirectory()
                        .resolve(Cluster.text(session, "SELECT pg_relation_filepath('item')"));
            }
            byte[] page = exchangeFirstPage(file, new byte[8192]);
            backup();
            var unused = exchangeFirstPage(file, page);
            try (Connection session = made.server.connect("shop")) {
                withoutPageImages(session);
                Cluster.execute(session, "DELETE FROM item WHERE id = 1");
            }

            String why = "the WAL changes a page of public.item that the restored file does not have";
            assertThat(made.extract(4, "--table", "shop.public.item", "--out", "item.csv")
                            .errors())
                    .contains("the whole database is restored, because " + why, why + "; no file was made");
            assertThat(made.files).isEmptyDirectory();
        }
    }

    private byte[] exchangeFirstPage(Path file, byte[] page) throws IOException {
        bench.server.stop();
        byte[] old = new byte[page.length];
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.readFully(old);
            open.seek(0);
            open.write(page);
        }
        bench.server.start();
        return old;
    }

    private UndoBench bench(String kind, TestEnvironment environment) throws SQLException {
        bench = new UndoBench(
                environment,
                kind.equals("plain") ? Cluster.of(environment).withoutPgTde() : Cluster.encrypted(environment),
                4);
        return bench;
    }

    private Connection newDatabase(String name) throws SQLException {
        Connection session = bench.newDatabase(name, "UTF8");
        Cluster.execute(session, "CREATE SCHEMA far");
        return session;
    }

    private String backup() {
        return Cluster.label(bench.cluster.backup(bench.server));
    }

    /** Replay then finds no page for most changes of a hole. */
    private static void withoutPageImages(Connection session) throws SQLException {
        each(session, "ALTER SYSTEM SET full_page_writes = off", "SELECT pg_reload_conf()");
        Cluster.await(session, "SELECT current_setting('full_page_writes') = 'off'", "the new setting");
        Cluster.execute(session, "CHECKPOINT");
    }

    private static void create(Connection session, List<String> tables) throws SQLException {
        for (String table : tables) {
            Cluster.execute(session, TABLE.formatted(table));
        }
    }

    private static void each(Connection session, String... statements) throws SQLException {
        for (String statement : statements) {
            Cluster.execute(session, statement);
        }
    }

    /** Extracts tables of the session's database as they are now, and compares the rows in the script with theirs. */
    private JsonObject extract(Connection session, List<String> tables, String... options)
            throws SQLException, IOException {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--database", session.getCatalog(), "--pg-dump", bench.pgDump.toString()));
        words.addAll(List.of("--out", ++files + ".sql"));
        tables.forEach(table -> words.addAll(List.of("--table", table)));
        JsonObject result = json(words.toArray(String[]::new));
        assertThat(script(result)
                        .lines()
                        .filter(line -> line.matches("[0-9]+\t.*"))
                        .sorted()
                        .toList())
                .isEqualTo(rows(session, tables));
        return result;
    }

    private JsonObject json(String... options) throws SQLException {
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--json");
        return JsonParser.parseString(
                        bench.extract(0, words.toArray(String[]::new)).output())
                .getAsJsonObject();
    }

    private static String script(JsonObject result) throws IOException {
        return Files.readString(Path.of(result.get("file").getAsString()), UTF_8);
    }

    private static List<String> rows(Connection session, List<String> tables) throws SQLException {
        List<String> rows = new ArrayList<>();
        for (String table : tables) {
            rows.addAll(Cluster.texts(session, "SELECT id || E'\\t' || note FROM " + table));
        }
        return rows.stream().sorted().toList();
    }

    /** Later backups have slightly larger catalogs, so half of the filler must be missing. */
    private static void requireSmall(JsonObject small, JsonObject whole) {
        assertThat(small.get("wholeDatabase")).isNull();
        assertThat(small.get("restoredBytes").getAsLong())
                .isLessThan(whole.get("restoredBytes").getAsLong() - FILLER_BYTES / 2);
    }
}
