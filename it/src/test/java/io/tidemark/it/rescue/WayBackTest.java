package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** The undo refuses a migration before any recovery, and the commands that it prints lead back. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class WayBackTest {
    private final UndoBench bench;
    private final Connection session;

    WayBackTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.newDatabase("shop", "UTF8");
    }

    /** No test replays the WAL of the others. */
    @BeforeEach
    void backUp() {
        bench.cluster.backup(bench.server);
    }

    @AfterAll
    void close() throws SQLException {
        session.close();
        bench.close();
    }

    private List<String> rows(String table) throws SQLException {
        return Cluster.texts(session, "SELECT to_jsonb(t) FROM " + table + " t ORDER BY id");
    }

    private Programs.Outcome refused(String xid) throws SQLException {
        Programs.Outcome outcome = bench.rescue(8, "--undo", "--xid=" + xid, "--out=none.sql");
        assertThat(outcome.output()).as("the plan of a recovery").doesNotContain("backup ");
        return outcome;
    }

    @Test
    void droppedColumnNewTypeAndNewPrices_allComeBack_andLaterWorkStays() throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE customer (id integer PRIMARY KEY, email text, credit integer, rank integer DEFAULT 1);
            CREATE INDEX by_email ON customer (email);
            CREATE VIEW mailing AS SELECT id, email FROM customer;
            CREATE TABLE orders (id integer PRIMARY KEY, total numeric(8, 2), price integer) PARTITION BY RANGE (id);
            CREATE TABLE early PARTITION OF orders FOR VALUES FROM (0) TO (20);
            CREATE TABLE late PARTITION OF orders DEFAULT;
            CREATE TABLE product (id integer PRIMARY KEY, price integer);
            INSERT INTO customer SELECT i, i || '@example.com', i FROM generate_series(1, 50) i;
            INSERT INTO orders SELECT i, i + 0.25, i FROM generate_series(1, 50) i;
            INSERT INTO product SELECT i, i FROM generate_series(1, 50) i""");
        List<List<String>> before = List.of(rows("customer"), rows("orders"), rows("product"), rows("mailing"));
        String xid = UndoBench.commit(session, PgTde.UNENFORCED + """
            ALTER TABLE customer DROP email CASCADE;
            UPDATE customer SET credit = 0, rank = 2 WHERE id > 10;
            ALTER TABLE customer ALTER rank SET DEFAULT 2;
            UPDATE orders SET price = 0 WHERE id = 3;
            ALTER TABLE orders ALTER total TYPE integer;
            UPDATE product SET price = price * 100""");
        Cluster.execute(session, "INSERT INTO product VALUES (51, 51)");
        Cluster.archiveEverything(session);

        String found = bench.cluster.run("wal", "find", "--xid=" + xid).output();
        System.out.println(found);
        assertThat(found)
                .contains(
                        "shop.public.product: 50 updated",
                        "dropped column 2 of table shop.public.customer",
                        "dropped view shop.public.mailing",
                        "dropped index shop.public.by_email")
                // PostgreSQL 18.7 also gives the columns after a retyped one a new pg_attver.
                .containsPattern("altered (column 2|columns 2, 3) of partitioned table shop.public.orders");
        Programs.Outcome refusal = refused(xid);
        assertThat(refusal.errors())
                .containsOnlyOnce("--load-as customer_before")
                .doesNotContain("early_before");
        bench.goTheWayBack(refusal);

        assertThat(Cluster.text(session, "DELETE FROM product WHERE id = 51 RETURNING price"))
                .isEqualTo("51");
        assertThat(List.of(rows("customer"), rows("orders"), rows("product"), rows("mailing")))
                .isEqualTo(before);
        assertThat(Cluster.text(session, "SELECT to_regclass('by_email')")).isEqualTo("by_email");
    }

    @Test
    void droppedAndTruncatedTables_comeBack_andAllElseIsNamed() throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE old AS SELECT 1 AS id; CREATE TABLE cache (id integer PRIMARY KEY); INSERT INTO cache VALUES (1);
            CREATE TABLE named (id integer PRIMARY KEY); INSERT INTO named VALUES (1)""");
        String xid = UndoBench.commit(session, PgTde.UNENFORCED + """
            DROP TABLE old; TRUNCATE cache; CREATE TABLE fresh AS SELECT 1 AS id;
            ALTER TABLE named RENAME TO renamed; DELETE FROM renamed;
            CREATE FUNCTION one() RETURNS integer RETURN 1""");

        Programs.Outcome refusal = refused(xid);
        bench.goTheWayBack(refusal);

        assertThat(List.of(rows("old"), rows("cache"), rows("named_before"))).containsOnly(List.of("{\"id\": 1}"));
        assertThat(refusal.errors())
                .contains(
                        "does not reverse that it created table shop.public.fresh",
                        "does not reverse that it renamed table shop.public.named to shop.public.renamed",
                        "does not reverse that it changed rows of shop.public.renamed: 1 deleted",
                        "does not reverse that it changed functions");
    }

    @Test
    void valuesOfAColumnWithANewDefault_comeBack_alsoInRowsThatLaterWorkHasWritten() throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE item (id integer PRIMARY KEY, note text, price integer, stock integer, sold integer, seen timestamp);
            INSERT INTO item SELECT i, 'n' || i, i, i, 0, '2026-01-01 12:00' FROM generate_series(1, 9) i;
            CREATE TABLE plain (id integer PRIMARY KEY, note text, size integer); INSERT INTO plain VALUES (1, 'n', 1)""");
        List<List<String>> before = List.of(rows("item"), rows("plain"));
        String xid = UndoBench.commit(session, PgTde.UNENFORCED + """
            SET LOCAL timezone = UTC;
            ALTER TABLE item DROP note, ALTER price SET DEFAULT 0, ALTER seen TYPE timestamptz;
            UPDATE item SET price = 0 WHERE id < 6;
            UPDATE item SET stock = 0 WHERE id BETWEEN 2 AND 4;
            UPDATE plain SET note = 'gone'; ALTER TABLE plain DROP note""");
        Cluster.execute(session, "UPDATE item SET sold = 1; ALTER DATABASE shop SET timezone = 'Asia/Tokyo'");

        String said = bench.goTheWayBack(refused(xid));

        assertThat(Cluster.text(session, "SELECT sum(sold) FROM item")).isEqualTo("9");
        Cluster.execute(session, "UPDATE item SET sold = 0; ALTER DATABASE shop RESET timezone");
        assertThat(List.of(rows("item"), rows("plain"))).isEqualTo(before);
        assertThat(said).doesNotContain("pg_attver");
        assertThat(bench.must(bench.typed("--undo", "--xid=" + xid, "--table=plain", "--column=*") + " --out - | "
                                + bench.psqlFor("shop"))
                        .output())
                .contains("already as they were");
    }

    @Test
    void droppedColumn_waitsUntilTheKeysAreBack() throws SQLException {
        Cluster.execute(session, """
            CREATE TABLE account (id integer PRIMARY KEY, secret text, owner text);
            INSERT INTO account SELECT i, 's' || i, 'o' || i FROM generate_series(1, 9) i""");
        List<String> before = rows("account");
        String xid = UndoBench.commit(
                session,
                "UPDATE account SET id = -id; UPDATE account SET id = 1 - id; ALTER TABLE account DROP secret");
        bench.must(bench.typed(
                        "--xid=" + xid, "--exclusive", "--table=account", "--database=shop", "--load-as=account_before")
                + " --out - | " + bench.psqlFor("shop"));
        String call = "SET temp_file_limit = 0; CALL public.tidemark_account_before()";

        assertThatThrownBy(() -> Cluster.execute(session, call))
                .hasMessageContaining("may have updated keys of public.account")
                .hasMessageContaining("--undo --xid " + xid + " --table public.account --column '*'");
        bench.must(bench.typed("--undo", "--xid=" + xid, "--table=public.account", "--column=*") + " --out - | "
                + bench.psqlFor("shop"));
        Cluster.execute(
                session,
                "SET tidemark.keys_are_old = on; " + call + "; RESET temp_file_limit; RESET tidemark.keys_are_old");

        assertThat(rows("account")).isEqualTo(before);
    }
}
