package io.tidemark.it.rescue;

import static io.tidemark.it.rescue.UndoBench.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Loads what {@code extract} writes into a server with {@code pg_tde.enforce_encryption = on}. */
@ExtendWith(TestEnvironment.Provided.class)
final class EnforcedEncryptionTest {
    /** The table {@code legacy} is from the time before the setting was turned on. */
    private static final String SHOP = PgTde.UNENFORCED + """
        CREATE ROLE app; CREATE SCHEMA shop AUTHORIZATION app; SET ROLE app;
        CREATE TABLE shop.orders (id serial PRIMARY KEY, number integer GENERATED ALWAYS AS IDENTITY, note text);
        CREATE VIEW shop.newest AS SELECT max(id) FROM shop.orders;
        CREATE TABLE shop.events (id serial, day integer PRIMARY KEY) PARTITION BY RANGE (day);
        CREATE TABLE shop.early PARTITION OF shop.events FOR VALUES FROM (0) TO (50);
        CREATE TABLE shop.late PARTITION OF shop.events FOR VALUES FROM (50) TO (99) PARTITION BY LIST (day);
        CREATE TABLE shop.legacy (id serial PRIMARY KEY, note text) USING heap;
        CREATE TABLE shop.older () INHERITS (shop.legacy) USING heap;
        INSERT INTO shop.orders (note) SELECT 'order ' || i FROM generate_series(1, 100) i;
        INSERT INTO shop.events (day) SELECT generate_series(1, 40);
        INSERT INTO shop.legacy (note) SELECT 'legacy ' || i FROM generate_series(1, 30) i;
        INSERT INTO shop.older (note) VALUES ('older');
        CREATE MATERIALIZED VIEW shop.counted USING heap AS SELECT count(*) FROM shop.legacy;
        CREATE FUNCTION shop.refuse() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'the trigger has fired'; END$$;
        CREATE TRIGGER refuse BEFORE INSERT ON shop.events FOR EACH ROW EXECUTE FUNCTION shop.refuse();
        CREATE TRIGGER refuse BEFORE INSERT ON shop.legacy FOR EACH ROW EXECUTE FUNCTION shop.refuse();
        ALTER TABLE shop.legacy ENABLE ALWAYS TRIGGER refuse, ADD CHECK (id > 5) NOT VALID;
        RESET ROLE; RESET pg_tde.enforce_encryption""";

    /** The partitions that were made before the setting was turned on are plain. */
    private static final String MIXED = PgTde.UNENFORCED + """
        CREATE TABLE shop.sales (year integer PRIMARY KEY) PARTITION BY LIST (year);
        CREATE TABLE shop.first PARTITION OF shop.sales FOR VALUES IN (1) USING heap;
        RESET pg_tde.enforce_encryption;
        CREATE TABLE shop.second PARTITION OF shop.sales DEFAULT; INSERT INTO shop.sales VALUES (1), (2)""";

    private static final String PLAIN = """
        SELECT relname FROM pg_class WHERE relnamespace = 'shop'::regnamespace AND NOT pg_tde_is_encrypted(oid)
            AND (relkind IN ('r', 'i', 'm') OR relkind = 'S' AND relname <> 'events_id_seq') ORDER BY 1""";

    private static final String OWNERS = """
        SELECT relname || ' ' || relowner::regrole FROM pg_class WHERE relnamespace = 'shop'::regnamespace ORDER BY 1""";

    private UndoBench bench;
    private Connection session;
    private List<String> before;

    private void begin(TestEnvironment given, String... more) throws SQLException {
        bench = new UndoBench(given, Cluster.encrypted(given));
        session = bench.newDatabase("crm", "UTF8");
        Cluster.execute(session, SHOP + ";" + String.join(";", more));
        assertThat(Cluster.text(session, "SHOW " + PgTde.ENFORCE)).isEqualTo("on");
        before = state(session);
    }

    @AfterEach
    void end() throws SQLException {
        if (bench != null) {
            session.close();
            bench.close();
        }
    }

    @Test
    void droppedTables_load_andAreAllEncrypted(TestEnvironment given) throws Exception {
        begin(given);
        Cluster.execute(session, "DROP TABLE shop.orders, shop.events, shop.legacy CASCADE");
        Programs.Outcome report = bench.rescue(
                0,
                "--before=drop table shop.orders",
                "--table=shop.orders",
                "--table=shop.events",
                "--table=shop.legacy",
                "--out=all.sql");

        assertThat(bench.load(report).errors()).doesNotContain("WARNING");

        assertThat(state(session)).isEqualTo(before);
        assertThat(Cluster.texts(session, PLAIN)).isEmpty();
        Cluster.execute(session, "DROP TABLE shop.orders, shop.events, shop.legacy CASCADE");
        assertThat(bench.psqlIn("crm", "all.sql", "-At", "-c", "SHOW " + PgTde.ENFORCE)
                        .output())
                .as("the setting in the session after the script")
                .endsWith("\non\n");

        Cluster.execute(session, "DROP TABLE shop.orders, shop.events, shop.legacy CASCADE");
        Cluster.execute(session, "ALTER DATABASE crm SET " + PgTde.ENFORCE + " = off");
        bench.load(report);
        assertThat(Cluster.texts(session, PLAIN)).as("without the setting").contains("legacy", "older", "counted");
    }

    @Test
    void owner_loadsATableWithItsSequenceAndView_andIsToldWhoCanLoadPartitions(TestEnvironment given) throws Exception {
        begin(given);
        Cluster.execute(session, "DROP TABLE shop.orders, shop.events CASCADE");
        String asOwner = "PGOPTIONS=-crole=app ";
        String orders = UndoBench.commands(
                bench.rescue(0, "--before=drop table shop.orders", "--table=shop.orders", "--out=orders.sql")
                        .output());
        String events = UndoBench.commands(
                bench.rescue(0, "--before=drop table shop.orders", "--table=shop.events", "--out=events.sql")
                        .output());

        assertThat(bench.shell(asOwner + orders).errors()).contains("GRANT SET ON PARAMETER temp_file_limit TO app");
        Cluster.execute(session, "GRANT SET ON PARAMETER temp_file_limit TO app");
        assertThat(bench.must(asOwner + orders).errors()).doesNotContain("WARNING");
        Programs.Outcome refused = bench.shell(asOwner + events);
        assertThat(refused.exit()).isNotZero();
        assertThat(refused.errors()).contains("GRANT SET ON PARAMETER " + PgTde.ENFORCE);
        Cluster.execute(session, "GRANT SET ON PARAMETER " + PgTde.ENFORCE + " TO app");
        bench.must(asOwner + events);

        assertThat(state(session)).isEqualTo(before);
        assertThat(Cluster.texts(session, PLAIN)).noneMatch(name -> name.matches("(orders|early).*"));
    }

    @Test
    void deletedRows_comeBack_alsoIntoAPlainTableWithTriggers(TestEnvironment given) throws Exception {
        begin(given);
        // The temporary tables of an undo would be plain too.
        Cluster.execute(session, "ALTER DATABASE crm SET default_table_access_method = heap");
        String xid = UndoBench.commit(session, "DELETE FROM shop.legacy");
        bench.load(bench.rescue(0, "--undo", "--xid=" + xid, "--out=undo.sql"));
        assertThat(state(session)).isEqualTo(before);

        xid = UndoBench.commit(session, "DELETE FROM shop.legacy; DELETE FROM shop.events");
        bench.load(bench.rescue(
                0,
                "--xid=" + xid,
                "--exclusive",
                "--table=crm.shop.legacy",
                "--table=shop.events",
                "--data-only",
                "--out=rows.sql"));
        assertThat(state(session)).isEqualTo(before);
    }

    @Test
    void droppedDatabase_loads_andAllItsTablesAreEncrypted(TestEnvironment given) throws Exception {
        begin(given, MIXED);
        bench.load(bench.rescue(0, "--database=crm", "--load-as=copy", "--out=crm.dump"));
        requireEncryptedCopy("copy");

        // The database's own setting comes back only after the load.
        Cluster.execute(session, "ALTER DATABASE crm SET " + PgTde.ENFORCE + " = on");
        Cluster.execute(session, "ALTER ROLE ALL SET " + PgTde.ENFORCE + " = off");
        bench.load(bench.rescue(0, "--database=crm", "--load-as=own", "--out=own.dump"));
        requireEncryptedCopy("own");
    }

    @Test
    void droppedSchema_loads_andAllItsTablesAreEncrypted(TestEnvironment given) throws Exception {
        begin(given, MIXED);
        Cluster.execute(session, "DROP SCHEMA shop CASCADE");

        bench.load(bench.rescue(0, "--before=drop schema shop", "--out=shop.dump"));

        requireEncryptedCopy("crm");
    }

    private void requireEncryptedCopy(String database) throws SQLException {
        try (Connection copy = bench.server.connect(database)) {
            assertThat(state(copy)).isEqualTo(before);
            assertThat(rows(copy, "shop.sales")).containsExactly("(1)", "(2)");
            assertThat(Cluster.texts(copy, PLAIN)).isEmpty();
            assertThat(Cluster.text(copy, "SHOW " + PgTde.ENFORCE)).isEqualTo("on");
        }
    }

    private static List<String> state(Connection session) throws SQLException {
        List<String> state = new ArrayList<>(Cluster.texts(session, OWNERS));
        for (String table : List.of("orders", "newest", "events", "legacy", "counted")) {
            state.addAll(rows(session, "shop." + table));
        }
        return state;
    }
}
