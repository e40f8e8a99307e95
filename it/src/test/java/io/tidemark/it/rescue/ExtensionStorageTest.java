package io.tidemark.it.rescue;

import static io.tidemark.it.rescue.UndoBench.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A rescue has all rows that a query of the application sees, or it is refused. {@link TimescaleTest} shows the same with a real extension. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ExtensionStorageTest {
    /**
     * Imitates an extension that keeps half of the rows of {@code metrics} in its own schema. A rule in the catalog takes the place of
     * its hook in the planner: SELECT reads both halves, and COPY only the table.
     */
    private static final String PACKED = PgTde.UNENFORCED + """
        CREATE EXTENSION amcheck; CREATE SCHEMA store; ALTER EXTENSION amcheck ADD SCHEMA store;
        CREATE SCHEMA acme; CREATE SCHEMA reports;
        CREATE TABLE acme.metrics (id integer PRIMARY KEY); CREATE TABLE acme.recent () INHERITS (acme.metrics);
        CREATE TABLE store.packed (ids integer[] PRIMARY KEY); CREATE TABLE orders (id integer PRIMARY KEY);
        INSERT INTO store.packed SELECT array_agg(i) FROM generate_series(1, 24) i GROUP BY i % 2;
        INSERT INTO acme.recent SELECT generate_series(25, 48); INSERT INTO orders VALUES (1), (2);
        CREATE VIEW reports.summed AS SELECT count(*) FROM store.packed;
        CREATE VIEW hook AS SELECT id FROM acme.recent UNION ALL SELECT unnest(ids) FROM store.packed;
        DELETE FROM pg_depend WHERE objid IN (SELECT oid FROM pg_rewrite WHERE ev_class = 'hook'::regclass);
        UPDATE pg_rewrite SET ev_class = 'acme.metrics'::regclass WHERE ev_class = 'hook'::regclass;
        UPDATE pg_class SET relhasrules = true WHERE oid = 'acme.metrics'::regclass; DROP VIEW hook""";

    private final UndoBench bench;

    ExtensionStorageTest(TestEnvironment given) throws SQLException {
        bench = new UndoBench(given, Cluster.of(given));
    }

    @AfterAll
    void end() {
        bench.close();
    }

    @Test
    void table_whoseQueryHasMoreRowsThanItsCopy_isRefusedInEveryFormat() throws Exception {
        try (Connection session = bench.newDatabase("tables", "UTF8")) {
            Cluster.execute(session, PACKED);
            assertThat(rows(session, "acme.metrics")).hasSize(48);
            // The small restore then leaves the extension's table out.
            bench.cluster.backup(bench.server);
        }
        for (String format : List.of("--format=sql", "--format=csv", "--data-only")) {
            assertThat(bench.rescue(8, "--table", "tables.acme.metrics", format, "--out", "metrics")
                            .errors())
                    .contains("acme.metrics has 48 rows", "24", "--database tables --load-as tables_before")
                    .doesNotContain("--table", format);
        }
        assertThat(bench.rescue(8, "--schema=tables.acme", "--out=metrics").errors())
                .contains("acme.metrics has 48 rows");
        assertThat(bench.rescue(8, "--schema=tables.reports", "--out=metrics").errors())
                .contains("reports.summed", "amcheck");
        assertThat(bench.files).isDirectoryNotContaining("glob:**{metrics,.partial}");
    }

    @Test
    void undo_ofRowsThatAnExtensionKeeps_isRefused_unlessItIsLimitedToOtherTables() throws Exception {
        try (Connection session = bench.newDatabase("undone", "UTF8")) {
            Cluster.execute(session, PACKED);
            String xid = "--xid="
                    + UndoBench.commit(
                            session,
                            "DELETE FROM acme.recent; DELETE FROM store.packed WHERE 1 = ANY (ids); DELETE FROM orders");

            assertThat(bench.rescue(8, "--undo", xid, "--table=undone.acme.metrics", "--out=undo.sql")
                            .errors())
                    .contains("acme.metrics has", "an extension stores");
            assertThat(bench.rescue(8, "--undo", xid, "--out=undo.sql").errors())
                    .contains("store.packed", "amcheck", "--database undone", "--exclusive");
            bench.load(bench.rescue(0, "--undo", xid, "--table=undone.public.orders", "--out=undo.sql"));
            assertThat(rows(session, "orders")).hasSize(2);
        }
    }

    @Test
    void tableWithAnotherAccessMethod_isExtracted_butNotUndone() throws Exception {
        try (Connection session = bench.newDatabase("methods", "UTF8")) {
            Cluster.execute(session, PgTde.UNENFORCED + """
                CREATE FUNCTION handler(internal) RETURNS table_am_handler LANGUAGE internal AS 'heap_tableam_handler';
                CREATE ACCESS METHOD columnar TYPE TABLE HANDLER handler;
                CREATE TABLE facts (id integer PRIMARY KEY, t integer) USING columnar; CREATE TABLE orders (id integer PRIMARY KEY);
                INSERT INTO facts SELECT i, i FROM generate_series(1, 48) i; INSERT INTO orders VALUES (1), (2)""");
            List<String> before = Cluster.texts(session, "SELECT t FROM facts ORDER BY id");
            String xid = "--xid=" + UndoBench.commit(session, "DELETE FROM orders");
            bench.load(bench.rescue(0, "--undo", xid, "--out=orders.sql"));
            assertThat(bench.rescue(0, "--table=methods.public.facts", "--out=facts.csv")
                            .output())
                    .contains("48 rows");

            xid = "--xid=" + UndoBench.commit(session, "UPDATE facts SET t = 0; DELETE FROM orders");
            Programs.Outcome refusal = bench.rescue(8, "--undo", xid, "--out=facts.sql");

            assertThat(refusal.errors()).contains("public.facts", "access method");
            bench.follow(refusal);
            try (Connection copy = bench.server.connect("methods_before")) {
                assertThat(Cluster.texts(copy, "SELECT t FROM facts ORDER BY id"))
                        .isEqualTo(before);
            }
        }
    }

    @Test
    void children_rowSecurity_andFunctionsOfTheOwner_doNotDisturbTheCount() throws Exception {
        try (Connection session = bench.newDatabase("usual", "UTF8")) {
            Cluster.execute(session, PgTde.UNENFORCED + """
                CREATE SCHEMA geo; SET search_path = public, geo;
                CREATE FUNCTION geo.half(integer) RETURNS integer IMMUTABLE LANGUAGE sql AS 'SELECT $1 / 2';
                CREATE FUNCTION zone(integer) RETURNS integer IMMUTABLE LANGUAGE sql AS 'SELECT half($1)';
                CREATE FUNCTION secret() RETURNS integer IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
                REVOKE EXECUTE ON FUNCTION secret FROM PUBLIC;
                CREATE TABLE zoned (id integer) PARTITION BY LIST (zone(id)); CREATE TABLE everywhere PARTITION OF zoned DEFAULT;
                CREATE TABLE one (id integer); CREATE TABLE two (id integer); CREATE TABLE mixed () INHERITS (one, two);
                CREATE INDEX ON mixed ((id + secret())); CREATE STATISTICS ON (id + secret()) FROM one;
                INSERT INTO zoned VALUES (1), (2); INSERT INTO one VALUES (1); INSERT INTO two VALUES (2); INSERT INTO mixed VALUES (3);
                ALTER TABLE one ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY nothing ON one USING (false)""");
        }
        assertThat(bench.rescue(
                                0,
                                "--table=usual.public.one",
                                "--table=two",
                                "--table=zoned",
                                "--data-only",
                                "--out=usual.sql")
                        .output())
                .contains("5 rows");
    }
}
