package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Rows that today's constraints would refuse, tables that inherit, and names beyond ASCII. PostgreSQL's regression database has all of these. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class OldRowsTest {
    private static final String CONSTRAINTS =
            "SELECT concat(conname, pg_get_constraintdef(oid), obj_description(oid)) FROM pg_constraint WHERE connamespace = 'public'::regnamespace UNION ALL SELECT DISTINCT tgenabled::text FROM pg_trigger ORDER BY 1";

    private final UndoBench bench;

    OldRowsTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
    }

    @AfterAll
    void close() {
        bench.close();
    }

    private Connection withOldRows(String database) throws SQLException {
        Connection session = bench.newDatabase(database, "UTF8");
        Cluster.execute(session, """
                CREATE ROLE %s; GRANT ALL ON SCHEMA public TO %<s; GRANT SET ON PARAMETER temp_file_limit TO %<s; SET ROLE %<s;
                CREATE DOMAIN amount AS integer;
                CREATE TABLE parent (a integer, b text, PRIMARY KEY (a, b));
                CREATE TABLE child (id integer PRIMARY KEY, b text, a integer, n amount);
                INSERT INTO parent VALUES (1, 'x'), (2, 'y');
                INSERT INTO child VALUES (1, 'x', 1, 1), (2, 'y', 2, 1), (3, 'it''s, "gone"', 9, 1), (-4, 'x', 1, 1), (5, 'x', 1, -1);
                ALTER TABLE child ADD CONSTRAINT refers FOREIGN KEY (a, b) REFERENCES parent DEFERRABLE NOT VALID, ADD CHECK (id > 0) NOT VALID;
                ALTER DOMAIN amount ADD CHECK (VALUE > 0) NOT VALID;
                COMMENT ON CONSTRAINT refers ON child IS 'it''s :new';
                RESET ROLE""".formatted(database));
        bench.cluster.backup(bench.server);
        return session;
    }

    @Test
    void dataOnly_bringsBackRowsThatBreakConstraintsWhichAreNotValid() throws SQLException {
        try (Connection session = withOldRows("shop")) {
            List<String> rows = UndoBench.rows(session, "child");
            List<String> constraints = Cluster.texts(session, CONSTRAINTS);
            bench.extract(
                    0,
                    "--database=shop",
                    "--table=child",
                    "--pg-dump=" + bench.pgDump,
                    "--data-only",
                    "--format=sql",
                    "--out=rows.sql");

            for (String role : List.of("postgres", "shop")) {
                Cluster.execute(session, "TRUNCATE child");
                Programs.Outcome loaded = bench.psqlIn("shop options=-crole=" + role, "rows.sql");
                assertThat(UndoBench.rows(session, "child")).as(loaded.said()).isEqualTo(rows);
                assertThat(Cluster.texts(session, CONSTRAINTS)).isEqualTo(constraints);
            }
        }
    }

    @Test
    void undo_bringsThemBackToo_andStillSeesThatLaterWorkHasDeletedAParent() throws SQLException {
        try (Connection session = withOldRows("crm")) {
            List<String> rows = UndoBench.rows(session, "child");
            List<String> constraints = Cluster.texts(session, CONSTRAINTS);
            String xid = UndoBench.commit(session, "DELETE FROM child");
            Cluster.execute(session, "DELETE FROM parent WHERE a = 2");
            bench.extract(0, "--undo", "--xid=" + xid, "--out=undo.sql");

            assertThat(bench.psqlIn("crm", "undo.sql").said()).contains("Rows with conflicts: 1 ", "is gone (refers)");
            Cluster.execute(session, "INSERT INTO parent VALUES (2, 'y')");
            Programs.Outcome undone = bench.psqlIn("crm", "undo.sql");

            assertThat(UndoBench.rows(session, "child")).as(undone.said()).isEqualTo(rows);
            assertThat(Cluster.texts(session, CONSTRAINTS)).isEqualTo(constraints);
        }
    }

    @Test
    void csvOfAParent_saysWhatItLacks_andOffersNoCopy() throws SQLException {
        try (Connection session = bench.newDatabase("people", "UTF8")) {
            Cluster.execute(
                    session,
                    "CREATE TABLE person (name text); CREATE TABLE emp (salary integer) INHERITS (person); INSERT INTO emp VALUES ('a', 1)");
        }

        assertThat(bench.extract(0, "--database=people", "--table=person", "--format=csv", "--out=person.csv")
                        .said())
                .contains("own columns of the child tables", "--data-only")
                .doesNotContain("FROM STDIN");
    }

    @Test
    void names_areReadAsTheServerReadsThem() throws SQLException {
        List<String> names = List.of("Ärzte", "ärzte", "Preis€", "U&\"d\\0061ta\"", "L".repeat(70), "ö".repeat(40));
        try (Connection session = bench.newDatabase("names", "UTF8")) {
            for (int i = 0; i < names.size(); i++) {
                Cluster.execute(session, "CREATE TABLE " + names.get(i) + " AS SELECT " + i + " AS n");
            }
            bench.cluster.backup(bench.server);
            for (String name : names) {
                Cluster.execute(session, "DROP TABLE " + name);
            }
        }

        for (int i = 0; i < names.size(); i++) {
            bench.extract(
                    0,
                    "--before=drop table " + names.get(i),
                    "--table=" + names.get(i),
                    "--database=names",
                    "--format=csv",
                    "--out=" + i + ".csv");
            assertThat(bench.files.resolve(i + ".csv")).hasContent("n\n" + i);
        }
    }
}
