package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The one command that gives today's tables back what a migration has taken from their columns. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ColumnsBackTest {
    private static final String SHOP = """
        CREATE TABLE item (
            id integer PRIMARY KEY, price numeric(10, 2) NOT NULL DEFAULT 1.5 CHECK (price > 0), title text, stock integer DEFAULT 3, later text,
            code text NOT NULL DEFAULT md5(random()::text) UNIQUE CHECK (code <> ''), serial serial, number bigint GENERATED ALWAYS AS IDENTITY,
            loud text GENERATED ALWAYS AS (upper(code)) STORED);
        CREATE TABLE line (id integer PRIMARY KEY, item_code text REFERENCES item (code), note text) PARTITION BY RANGE (id);
        CREATE TABLE line_low PARTITION OF line FOR VALUES FROM (0) TO (10); CREATE TABLE line_rest PARTITION OF line DEFAULT;
        INSERT INTO item (id, price, title, code) SELECT i, i + 0.25, 't' || i, 'c' || i FROM generate_series(1, 20) i;
        INSERT INTO line SELECT i, 'c' || i, 'n' || i FROM generate_series(1, 20) i;
        CREATE INDEX by_code ON item (lower(code)); COMMENT ON INDEX by_code IS 'it''s'; CREATE INDEX by_note ON line (note);
        CREATE VIEW codes AS SELECT id, code FROM item; CREATE VIEW few AS SELECT * FROM codes WHERE id < 5; CREATE VIEW prices AS SELECT price FROM item;
        CREATE ROLE clerk; ALTER VIEW few OWNER TO clerk; GRANT SELECT ON codes, prices TO clerk; GRANT SELECT (code) ON item TO clerk;
        GRANT USAGE ON SEQUENCE item_serial_seq TO clerk;
        COMMENT ON COLUMN item.code IS 'a \\ code'; ALTER TABLE item ALTER code SET STATISTICS 0; ALTER TABLE line_low ALTER note SET STATISTICS 0;
        CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''fired''; END';
        CREATE TRIGGER refuse BEFORE UPDATE ON line FOR EACH ROW EXECUTE FUNCTION refuse()""";

    private static final String MIGRATION = """
        ALTER TABLE item DROP code CASCADE, DROP serial, DROP number; SAVEPOINT one; DROP VIEW prices;
        ALTER TABLE item ALTER price TYPE integer, ALTER price SET DEFAULT 2, ALTER stock SET DEFAULT 9, ADD extra text; RELEASE one;
        CREATE VIEW prices AS SELECT price FROM item; ALTER TABLE item RENAME title TO heading; ALTER TABLE line DROP note""";

    private final UndoBench bench;

    ColumnsBackTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
    }

    @AfterAll
    void close() {
        bench.close();
    }

    private Connection database(String name, String tables) throws SQLException {
        Connection session = bench.newDatabase(name, "UTF8");
        Cluster.execute(session, PgTde.UNENFORCED + tables);
        return session;
    }

    /** Loads a copy of each table, and returns the report. */
    private String copies(String database, String xid, String... tables) throws SQLException {
        List<String> options = new ArrayList<>(
                List.of("--xid=" + xid, "--exclusive", "--database=" + database, "--pg-dump=" + bench.pgDump));
        for (String table : tables) {
            options.addAll(List.of("--table=" + table, "--load-as=" + table + "_before"));
        }
        String report = bench.must(bench.typed(options.toArray(String[]::new)) + " --out - | " + bench.psqlFor(database)
                        + " -1 -v ON_ERROR_STOP=1")
                .errors();
        System.out.println(report);
        return report;
    }

    private static String then(String report) {
        assertThat(report).contains("\nthen ");
        return report.replaceFirst("(?s).*\nthen +([^\n]*).*", "$1");
    }

    /** A column that comes back is the last of its table, so the order of the lines does not count. */
    private List<String> schema(String database) {
        return bench.dump(database, "--schema-only").stream()
                .map(line -> line.replaceFirst(",$", ""))
                .toList();
    }

    @Test
    void wholeMigration_comesBack_withAllThatWentWithItsColumns() throws SQLException {
        try (Connection session = database("shop", SHOP)) {
            String items = "(SELECT id, price, title, code, serial, number, loud FROM item WHERE id NOT IN (7, 21))";
            List<String> rows = UndoBench.rows(session, items);
            List<String> lines = UndoBench.rows(session, "line");
            List<String> schema = new ArrayList<>(schema("shop"));
            Cluster.execute(session, "CREATE POLICY coded ON item USING (code <> '')");
            String xid = UndoBench.commit(session, MIGRATION);
            Cluster.execute(session, "UPDATE item SET price = 77 WHERE id = 7; UPDATE item SET stock = 0 WHERE id = 8");
            Cluster.execute(session, "INSERT INTO item (id, price) VALUES (21, 5); ALTER TABLE item DROP later");

            String report = copies("shop", xid, "item", "line");
            String said = bench.must(then(report)).errors();
            System.out.println(said);

            assertThat(report).contains("view public.few", "does not bring back: policy coded on table public.item");
            assertThat(said)
                    .contains(
                            "later work has written them: 2",
                            "the transaction left: 1",
                            "added column public.item.extra");
            assertThat(UndoBench.rows(session, items)).isEqualTo(rows);
            assertThat(UndoBench.rows(session, "line")).isEqualTo(lines);
            assertThat(Cluster.texts(session, "SELECT price FROM item WHERE id IN (7, 21) AND serial > 0 ORDER BY id"))
                    .containsExactly("77.00", "5.00");
            Cluster.execute(session, "DROP TABLE item_before, line_before; ALTER TABLE item DROP extra");
            schema.remove("    later text");
            assertThat(schema("shop")).containsExactlyInAnyOrderElementsOf(schema);
        }
    }

    @Test
    void laterWork_thatBuildsOnComputedValuesOrDoesNotFit_makesTheCommandRefuse() throws SQLException {
        try (Connection session = database("cents", """
                CREATE TABLE ware (id integer PRIMARY KEY, price numeric(6, 2), name varchar(3));
                INSERT INTO ware SELECT i, i + 0.5, 'abc' FROM generate_series(1, 3) i""")) {
            String xid = UndoBench.commit(
                    session,
                    "ALTER TABLE ware ALTER id TYPE bigint, ALTER price TYPE bigint USING price * 100, ALTER name TYPE text");
            Cluster.execute(session, "UPDATE ware SET price = price + 1, name = 'too long' WHERE id = 2");
            List<String> today = UndoBench.rows(session, "ware");
            String command = then(copies("cents", xid, "ware"));
            String keeping = command.replace("CALL ", "SET tidemark.keep_later = on; CALL ");

            assertThat(bench.shell(command).errors()).contains("computed new values for public.ware.price", "rows: 1");
            assertThat(bench.shell(keeping).errors()).contains("character varying(3) cannot hold (rows: 1)");
            assertThat(UndoBench.rows(session, "ware")).isEqualTo(today);

            Cluster.execute(session, "UPDATE ware SET name = 'new' WHERE id = 2");
            bench.must(keeping);
            assertThat(UndoBench.rows(session, "ware"))
                    .containsExactly("(1,1.50,abc)", "(2,251.00,new)", "(3,3.50,abc)");
            assertThat(Cluster.text(session, "SELECT pg_typeof(id) FROM ware")).isEqualTo("integer");
        }
    }

    @Test
    void unusualMigration_isSetBackOrNamed() throws SQLException {
        try (Connection session = database("odd", """
                CREATE DOMAIN sure AS text NOT NULL; CREATE TYPE mood AS ENUM ('good', 'bad');
                CREATE TABLE "Odd 'one" ("k %s" text, n integer, "a$$" sure, b text, c text, m mood, PRIMARY KEY ("k %s", n));
                INSERT INTO "Odd 'one" VALUES ('k', 1, 'a', NULL, 'c', 'bad'), ('k', 2, 'x', 'b', 'z', 'good');
                ALTER TABLE "Odd 'one" RENAME TO odd; ALTER TABLE odd ADD CHECK (n > 1) NOT VALID;
                CREATE TABLE log (at integer, what text); CREATE INDEX by_what ON log (what); CREATE TABLE other (x integer)""")) {
            String rows = "(SELECT n, \"a$$\", c, m, b FROM odd)";
            List<String> before = UndoBench.rows(session, rows);
            String xid = UndoBench.commit(session, """
                    ALTER TABLE odd RENAME "a$$" TO gone; ALTER TABLE odd DROP gone, DROP c; ALTER TABLE odd ADD c integer;
                    ALTER TABLE odd ALTER m TYPE text, ALTER b SET DEFAULT 'd'; UPDATE odd SET b = 'spoilt' WHERE n = 2;
                    ALTER TABLE log DROP what; ALTER TABLE other DROP x""");

            String report = copies("odd", xid, "odd", "log");

            assertThat(report).contains("no key by which", "index public.by_what", "changed columns of public.other");
            assertThat(bench.shell(then(report)).errors()).contains("ALTER TABLE public.odd RENAME c TO c_later");
            Cluster.execute(session, "ALTER TABLE odd RENAME c TO c_later");
            System.out.println(bench.must(then(report)).errors());
            assertThat(UndoBench.rows(session, rows)).isEqualTo(before);
            assertThat(Cluster.text(session, "SELECT concat(pg_typeof(\"a$$\"), pg_typeof(m)) FROM odd"))
                    .isEqualTo("suremood");
        }
    }
}
