package io.tidemark.it.rescue;

import static io.tidemark.it.cluster.Cluster.execute;
import static io.tidemark.it.cluster.Cluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.manual.ShownOutput;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** {@code extract --undo} on schemas with cascades, partitions and functions, whose application goes on working. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class UndoAfterLaterWorkTest {
    private UndoBench bench;
    private Connection session;

    @BeforeAll
    void start(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.server.connect();
    }

    @AfterAll
    void stop() throws SQLException {
        session.close();
        bench.close();
    }

    private List<String> rows(String table) throws SQLException {
        return UndoBench.rows(session, table);
    }

    private Programs.Outcome script(String xid, String file) throws SQLException {
        return bench.extract(0, "--undo", "--xid", xid, "--database", "postgres", "--out", file);
    }

    @Test
    void updatedRow_isUndoneWholeOrSkippedWhole_whereverItWent() throws SQLException {
        execute(session, """
                CREATE TABLE client (id integer PRIMARY KEY, name text);
                CREATE TABLE purchase (what text PRIMARY KEY, client integer REFERENCES client ON UPDATE CASCADE ON DELETE CASCADE);
                INSERT INTO client VALUES (1, 'Ann'), (2, 'Bob'), (3, 'Cy'), (9, 'Di');
                INSERT INTO purchase VALUES ('of Ann', 1), ('of Bob', 2), ('of Cy', 3), ('of Di', 9);
                CREATE TABLE parcel (id integer, zone integer, note text, PRIMARY KEY (id, zone)) PARTITION BY LIST (zone);
                CREATE TABLE near PARTITION OF parcel FOR VALUES IN (1);
                CREATE TABLE far (note text, zone integer NOT NULL, id integer NOT NULL);
                ALTER TABLE parcel ATTACH PARTITION far DEFAULT;
                INSERT INTO parcel VALUES (1, 1, 'a'), (2, 1, 'b');
                CREATE TABLE tally AS SELECT i AS n, 'x' AS note FROM generate_series(1, 3) i;
                CREATE TABLE seat (id integer PRIMARY KEY);
                INSERT INTO seat SELECT generate_series(1, 3000);
                CREATE TABLE job (id integer, state integer, note text) PARTITION BY LIST (state);
                CREATE TABLE waiting PARTITION OF job FOR VALUES IN (1); CREATE TABLE ended PARTITION OF job DEFAULT;
                INSERT INTO job VALUES (1, 1), (2, 1);
                CREATE FUNCTION follow_up() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    INSERT INTO job VALUES (NEW.id + 10, 1); RETURN NEW;
                END $$;
                CREATE TRIGGER follow_up BEFORE INSERT ON ended FOR EACH ROW EXECUTE FUNCTION follow_up()""");
        String xid = UndoBench.commit(session, """
                DELETE FROM client WHERE id = 9; UPDATE client SET id = id - 1;
                UPDATE parcel SET zone = 2; UPDATE parcel SET zone = 3; UPDATE tally SET n = n + 1; UPDATE seat SET id = id - 1;
                UPDATE job SET state = 2""");
        execute(session, """
                INSERT INTO purchase VALUES ('later of Bob', 1); INSERT INTO client VALUES (9, 'Ed');
                UPDATE parcel SET note = 'later' WHERE id = 1; INSERT INTO seat VALUES (3000); UPDATE job SET note = 'later' WHERE id = 1""");
        Programs.Outcome written = script(xid, "keys.sql");
        List<String> before = rows("purchase");

        Programs.Outcome refused = bench.psql("keys.sql");
        assertThat(rows("purchase")).isEqualTo(before);
        for (int run = 0; run < 2; run++) {
            Programs.Outcome skipped = bench.undo("keys.sql", "-v", "skip_conflicts=on");

            assertThat(rows("(SELECT what, name FROM purchase JOIN client ON id = client)"))
                    .containsExactly(
                            "(\"later of Bob\",Bob)", "(\"of Ann\",Ann)", "(\"of Bob\",Bob)", "(\"of Cy\",Cy)");
            assertThat(rows("client")).containsExactly("(0,Ann)", "(1,Bob)", "(3,Cy)", "(9,Ed)");
            assertThat(rows("parcel")).containsExactly("(1,3,later)", "(2,1,b)");
            assertThat(rows("job")).containsExactly("(1,2,later)", "(11,1,)", "(12,1,)", "(2,2,)");
            assertThat(rows("tally")).containsExactly("(1,x)", "(2,x)", "(3,x)");
            assertThat(text(session, "SELECT count(*) || ' from ' || min(id) FROM seat"))
                    .isEqualTo("3001 from 0");
            assertThat(skipped.output()).contains("NOT undone completely").doesNotContain("is undone");
        }
        assertThat(refused.exit()).isEqualTo(3);
        assertThat(refused.output()).contains("later rows in public.purchase refer to it");
        assertThat(written.output())
                .contains("public.client: 1 deleted rows to insert, 3 updated rows to set back (id), 0 inserted")
                .contains("public.far: 0 deleted rows to insert, 2 updated rows to set back (zone), 0 inserted")
                .contains("rows of public.waiting are one updated row");
        assertThat(bench.extract(8, "--undo", "--xid", xid, "--table", "near", "--out", "half.sql")
                        .errors())
                .contains("moved rows between public.near and public.far");
        assertThat(bench.extract(8, "--undo", "--xid", xid, "--table", "purchase", "--out", "half.sql")
                        .errors())
                .contains("public.purchase.client has followed the key of public.client", "--table");
    }

    @Test
    void mergeColumns_restoresWhatTheMistakeChanged_andKeepsTheRest() throws SQLException {
        execute(session, """
                CREATE TABLE item (id integer PRIMARY KEY, price integer, stock integer,
                    worth integer GENERATED ALWAYS AS (price * stock) STORED);
                INSERT INTO item SELECT i, 10 * i, 5 FROM generate_series(1, 6) i;
                CREATE TABLE shelf (id integer, aisle integer, stock integer, PRIMARY KEY (id, aisle)) PARTITION BY LIST (aisle);
                CREATE TABLE first_aisle PARTITION OF shelf FOR VALUES IN (1); CREATE TABLE other_aisles PARTITION OF shelf DEFAULT;
                INSERT INTO shelf VALUES (1, 1, 5)""");
        String xid = UndoBench.commit(
                session, "UPDATE item SET price = 0; DELETE FROM item WHERE id = 6; UPDATE shelf SET aisle = 2");
        execute(session, "UPDATE item SET stock = 4 WHERE id <= 2; UPDATE shelf SET stock = 4");
        Programs.Outcome several =
                bench.extract(8, "--undo", "--before", "update item set price = 0 where id > 0", "--out", "prices.sql");
        Programs.Outcome written = script(xid, "prices.sql");
        execute(session, """
                UPDATE item SET price = 7 WHERE id = 3;
                ALTER TABLE item ADD colour text NOT NULL DEFAULT 'red'; ALTER TABLE item ALTER colour DROP DEFAULT;
                ALTER TABLE shelf ADD label serial; UPDATE item SET colour = 'blue' WHERE id = 4""");

        Programs.Outcome refused = bench.psql("prices.sql");
        Programs.Outcome stillRefused = bench.psql("prices.sql", "-v", "merge_columns=on");
        execute(session, "UPDATE item SET price = 0 WHERE id = 3");
        Programs.Outcome merged = bench.undo("prices.sql", "-v", "merge_columns=on");

        assertThat(rows("item"))
                .containsExactly(
                        "(1,10,4,40,red)",
                        "(2,20,4,80,red)",
                        "(3,30,5,150,red)",
                        "(4,40,5,200,blue)",
                        "(5,50,5,250,red)",
                        "(6,60,5,300,red)");
        assertThat(rows("shelf")).containsExactly("(1,1,4,1)");
        assertThat(refused.said()).contains("Rows with conflicts: 5", "merge_columns=on would merge 4 of them");
        String page = "docs/recover/undo.md";
        // The manual shows a cluster without pg_tde, whose script needs one privilege less.
        String privileges = "session_replication_role" + (bench.cluster.isEncrypted() ? ", temp_file_limit" : "");
        assertThat(ShownOutput.lasting(written.output()))
                .containsAll(ShownOutput.of(page, "An UPDATE of a table that is in use").stream()
                        .map(line -> line.replace("session_replication_role", privileges))
                        .toList());
        assertThat(ShownOutput.lasting(refused.said()))
                .containsSequence(ShownOutput.of(page, "Later work on other columns"));
        assertThat(stillRefused.said()).contains("Rows with conflicts: 1", "nothing was changed");
        assertThat(merged.output()).contains("is undone", "Merged rows: 4", "colour");
        List<String> once = rows("item");
        bench.undo("prices.sql", "-v", "merge_columns=on", "-v", "skip_conflicts=on");
        assertThat(rows("item")).isEqualTo(once);
        assertThat(several.errors())
                .contains("--xid " + xid, "WHERE", "ignored")
                .doesNotContain("--lsn");
    }

    @Test
    void printedCommand_loadsOnlyIntoItsCluster_withLargeObjects_andFiresNoTrigger() throws SQLException, IOException {
        execute(session, """
                CREATE EXTENSION lo; CREATE ROLE author; CREATE ROLE guest;
                CREATE TABLE balance AS SELECT 0 AS total;
                CREATE TABLE deposit (id integer PRIMARY KEY, stamp timestamptz, scan lo, spare oid) PARTITION BY HASH (id);
                CREATE TABLE deposits PARTITION OF deposit FOR VALUES WITH (MODULUS 1, REMAINDER 0);
                CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    NEW.stamp := clock_timestamp(); UPDATE balance SET total = total + 1; RETURN NEW;
                END $$;
                CREATE TRIGGER book BEFORE INSERT ON deposit FOR EACH ROW EXECUTE FUNCTION book();
                ALTER TABLE deposit ENABLE ALWAYS TRIGGER book;
                CREATE TRIGGER scan BEFORE UPDATE OR DELETE ON deposit FOR EACH ROW EXECUTE FUNCTION lo_manage(scan);
                INSERT INTO deposit VALUES (1, NULL, lo_from_bytea(70001, repeat('scan', 2000)::bytea), lo_from_bytea(70003, 'spare')),
                    (2, NULL, lo_create(70002), NULL);
                SELECT lo_put(70001, 100000, 'after a hole');
                ALTER LARGE OBJECT 70001 OWNER TO author; GRANT SELECT ON LARGE OBJECT 70001 TO guest;
                COMMENT ON LARGE OBJECT 70001 IS 'a scan'""");
        String objects = "(SELECT oid, lomowner, lomacl, md5(lo_get(oid)), obj_description(oid, 'pg_largeobject')"
                + " FROM pg_largeobject_metadata WHERE oid < 70004)";
        List<List<String>> before = List.of(rows("deposit"), rows("balance"), rows(objects));
        String xid = UndoBench.commit(
                session, "DELETE FROM deposit WHERE id = 1; UPDATE deposit SET scan = lo_from_bytea(70004, 'new')");
        execute(session, "SELECT lo_unlink(70003)");

        Programs.Outcome written = bench.extract(
                0,
                "--undo",
                "--xid",
                xid,
                "--set",
                "cluster.prod.connection=" + bench.cluster.connection(bench.server),
                "--out",
                "deposit.sql");
        String system = text(session, "SELECT system_identifier FROM pg_control_system()");
        Files.writeString(
                bench.files.resolve("other.sql"),
                Files.readString(bench.files.resolve("deposit.sql")).replace(system, "42"));
        Programs.Outcome elsewhere = bench.psql("other.sql");
        Programs.Outcome loaded = bench.shell(written.output().replaceFirst("(?s).*\nnext +", ""));

        assertThat(elsewhere.errors()).contains("system identifier 42", "-v system_identifier=" + system);
        assertThat(loaded.output()).as(loaded.said()).contains("is undone");
        assertThat(List.of(rows("deposit"), rows("balance"), rows(objects))).isEqualTo(before);
        assertThat(text(session, "SELECT tgenabled FROM pg_trigger WHERE tgname = 'book' AND tgparentid <> 0"))
                .isEqualTo("A");
        assertThat(written.output()).contains("3 large objects", "created 1 large object", "70004");
        assertThat(bench.undo("other.sql", "-v", "system_identifier=" + system).output())
                .contains("Nothing was changed");
    }

    @Test
    void functionsOfUsers_findWhatTheyFindInProduction_andTheScriptCallsNoOther() throws SQLException {
        try (Connection maps = bench.newDatabase("maps", "UTF8")) {
            execute(maps, """
                    CREATE SCHEMA geo; SET search_path = geo, public, pg_catalog; ALTER DATABASE maps SET search_path FROM CURRENT;
                    CREATE FUNCTION geo.twice(integer) RETURNS integer IMMUTABLE LANGUAGE sql AS 'SELECT 2 * $1';
                    CREATE FUNCTION public.far(integer) RETURNS integer IMMUTABLE LANGUAGE sql AS 'SELECT geo.twice($1)';
                    CREATE DOMAIN public.distance AS integer CHECK (far(VALUE) > 0);
                    CREATE TABLE public.place (id integer PRIMARY KEY, d distance, e integer GENERATED ALWAYS AS (far(id)) STORED,
                        kind regclass DEFAULT 'pg_class', EXCLUDE (far(id) WITH =) DEFERRABLE);
                    CREATE INDEX ON place (far(d)) WHERE far(id) > 0; CREATE STATISTICS geo.spread ON (far(d)) FROM place;
                    INSERT INTO place SELECT i, i FROM generate_series(1, 4) i; ANALYZE place;
                    CREATE OR REPLACE FUNCTION public.far(integer) RETURNS integer IMMUTABLE LANGUAGE sql AS 'SELECT twice($1)'""");
            execute(maps, """
                    CREATE ROLE surveyor LOGIN PASSWORD 'maps'; ALTER TABLE place OWNER TO surveyor; GRANT USAGE ON SCHEMA geo TO surveyor;
                    GRANT SET ON PARAMETER session_replication_role, temp_file_limit TO surveyor""");
            List<String> before = UndoBench.rows(maps, "place");
            String xid = UndoBench.commit(maps, "DELETE FROM place WHERE id = 1; UPDATE place SET d = 9");
            execute(maps, """
                    CREATE FUNCTION geo.trap(tid, tid) RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN RAISE 'trap'; END $$;
                    CREATE OPERATOR geo.= (LEFTARG = tid, RIGHTARG = tid, FUNCTION = geo.trap)""");

            bench.extract(0, "--undo", "--xid", xid, "--database", "maps", "--out", "maps.sql");
            Programs.Outcome loaded = bench.psqlIn("maps user=surveyor password=maps", "maps.sql");

            assertThat(UndoBench.rows(maps, "place")).as(loaded.said()).isEqualTo(before);
        }
    }

    @Test
    void bytesThatAreNoUnicode_comeBack_inRowsAndNames() throws SQLException {
        try (Connection old = bench.newDatabase("old", "SQL_ASCII")) {
            String onTable = "DO $$ BEGIN EXECUTE replace('%s', '#', convert_from('\\xfc', 'SQL_ASCII')); END $$";
            execute(old, onTable.formatted("""
                    CREATE TABLE "t#r" ("schl#ssel" text PRIMARY KEY, "größe" text);
                    INSERT INTO "t#r" VALUES (''#'', ''ü''), (''ü'', ''#\\''); CREATE VIEW seen AS SELECT md5(t::text) FROM "t#r" t"""));
            List<String> before = UndoBench.rows(old, "seen");
            String xid = UndoBench.commit(old, onTable.formatted("""
                    DELETE FROM "t#r" WHERE "schl#ssel" = ''#''; UPDATE "t#r" SET "größe" = NULL"""));

            Programs.Outcome written =
                    bench.extract(0, "--undo", "--xid", xid, "--database", "old", "--out", "old.sql");
            Programs.Outcome loaded = bench.psqlIn("old", "old.sql");

            assertThat(UndoBench.rows(old, "seen")).as(loaded.said()).isEqualTo(before);
            assertThat(written.output()).contains("1 deleted rows to insert, 1 updated rows");
        }
    }

    @Test
    void droppedColumn_isFoundByItsName() throws SQLException {
        execute(session, "CREATE TABLE person AS SELECT 1 AS id, 'ann@example.org' AS email, 'x' AS phone, 2 AS age");
        execute(session, "ALTER TABLE person ALTER email SET NOT NULL");
        String xid = UndoBench.commit(session, "ALTER TABLE person DROP COLUMN email");
        execute(session, "ALTER TABLE person DROP phone");

        Programs.Outcome found = bench.extract(
                0, "--table", "person", "--before", "alter table person drop column email", "--out", "person.csv");

        assertThat(found.output()).contains("column email of public.person was dropped", "transaction " + xid);
        assertThat(bench.files.resolve("person.csv")).content().contains("ann@example.org");
        assertThat(bench.extract(8, "--table", "person", "--before", "alter table person drop age", "--out", "no.csv")
                        .errors())
                .contains("no drop of column age of public.person was found");
    }
}
