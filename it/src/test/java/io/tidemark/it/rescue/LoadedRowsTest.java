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

/** Which rows a load brings back, with which bytes, and who can read them. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LoadedRowsTest {
    private static final String XML =
            "SELECT concat_ws('|', id, c, r, rs, d, x::text, xs::text[], xd::text, (p).body::text, (ps[1]).body::text) FROM %s ORDER BY id";

    private final UndoBench bench;
    private final Connection session;

    LoadedRowsTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.newDatabase("shop", "UTF8");
        bench.cluster.backup(bench.server);
    }

    @AfterAll
    void close() throws SQLException {
        session.close();
        bench.close();
    }

    private void run(String statements) throws SQLException {
        Cluster.execute(session, statements);
    }

    private List<String> texts(String query) throws SQLException {
        return Cluster.texts(session, query);
    }

    @Test
    void namesOfObjectsAndXml_comeBackByteForByte_inEveryFormat() throws SQLException {
        run("""
            CREATE SCHEMA docs; CREATE TEXT SEARCH CONFIGURATION mine (COPY = english); CREATE TABLE named (); CREATE DOMAIN kind AS regtype;
            CREATE DOMAIN page AS xml; CREATE TYPE part AS (n integer, body xml);
            CREATE TABLE docs.doc (id integer PRIMARY KEY, c regconfig, r regclass, rs regclass[], d kind, x xml, xs xml[], xd page, p part, ps part[]);
            INSERT INTO docs.doc SELECT i, 'mine', 'named', '{named}', 'page', v, ARRAY[v], v, (1, v)::part, ARRAY[(1, v)::part]
            FROM unnest(ARRAY[E'<?xml version="1.0"?>\\n\\n<a/>', E'\\n\\n<b/>', '<?xml version="1.0" encoding="UTF-8"?><c/>']::xml[])
                WITH ORDINALITY AS one (v, i)""");
        List<String> before = texts(XML.formatted("docs.doc"));
        String xid = "--xid=" + UndoBench.commit(session, "DROP TABLE docs.doc");

        bench.load(bench.rescue(0, xid, "--exclusive", "--table=shop.docs.doc", "--out=doc.sql"));
        assertThat(texts(XML.formatted("docs.doc"))).isEqualTo(before);

        Programs.Outcome rows =
                bench.rescue(0, xid, "--exclusive", "--table=shop.docs.doc", "--data-only", "--out=doc-rows.sql");
        run("DELETE FROM docs.doc WHERE id < 3");
        bench.load(rows);
        assertThat(texts(XML.formatted("docs.doc"))).isEqualTo(before);
        run("UPDATE docs.doc SET x = '<c/>' WHERE id = 3");
        assertThat(bench.psqlIn("shop", "doc-rows.sql").output()).contains("its key exists with other values");

        run("TRUNCATE docs.doc");
        bench.load(bench.rescue(0, xid, "--exclusive", "--table=shop.docs.doc", "--out=doc.csv"));
        assertThat(texts(XML.formatted("docs.doc"))).isEqualTo(before);

        bench.load(bench.rescue(0, xid, "--exclusive", "--table=shop.docs.doc", "--load-as=was", "--out=was.sql"));
        assertThat(texts(XML.formatted("docs.was"))).isEqualTo(before);

        bench.load(bench.rescue(0, xid, "--exclusive", "--schema=shop.docs", "--load-as=old", "--out=docs.dump"));
        assertThat(texts(XML.formatted("old.doc"))).isEqualTo(before);
    }

    @Test
    void copy_hasTheRowSecurityAndTheStatisticsTargetOfItsStrictestPartition() throws SQLException {
        run("""
            CREATE ROLE auditor IN ROLE pg_read_all_data;
            CREATE TABLE pay (id integer PRIMARY KEY, amount integer) PARTITION BY RANGE (id);
            CREATE TABLE pay_low PARTITION OF pay FOR VALUES FROM (0) TO (50); CREATE TABLE pay_rest PARTITION OF pay DEFAULT;
            ALTER TABLE pay_low ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY, ALTER amount SET STATISTICS 0;
            INSERT INTO pay SELECT i, i FROM generate_series(1, 99) i""");

        bench.load(bench.rescue(0, "--table=shop.public.pay", "--load-as=pay_before", "--out=pay.sql"));

        run("ANALYZE pay_before");
        assertThat(texts("SELECT attname FROM pg_stats WHERE tablename = 'pay_before'"))
                .doesNotContain("amount");
        assertThat(texts("SELECT count(*) FROM pay_before")).containsExactly("99");
        assertThat(bench.must(bench.psqlFor("shop")
                                + " -Atq -c 'SET ROLE auditor' -c 'SELECT count(*) FROM pay_before'")
                        .output()
                        .strip())
                .isEqualTo("0");
        assertThat(texts("SELECT relforcerowsecurity FROM pg_class WHERE relname = 'pay_before'"))
                .containsExactly("t");
    }

    @Test
    void everyFailureOfExtract_failsItsPipe() throws SQLException {
        run("CREATE TABLE line (text text)");
        String psql = " | " + bench.psqlFor("shop");
        String extract = bench.typed();

        for (String command : List.of(
                extract + " --tabel line --out -" + psql,
                extract + " --table line --otu=-" + psql,
                extract + " --table a.b.c.d --out -" + psql,
                extract + " --table line --set no.such=1 --out -" + psql,
                extract + " --database shop --where true --out -" + psql,
                extract + " --tabel line --format csv --out -" + psql
                        + " -c 'COPY line FROM STDIN (FORMAT csv, HEADER)'",
                extract + " --databse shop --out - | pg_restore -f /dev/null")) {
            assertThat(bench.shell(command).exit()).as(command).isNotZero();
        }
        assertThat(texts("TABLE line")).isEmpty();
        assertThat(bench.shell(extract + " --tabel line --out line.sql | cat").output())
                .isEmpty();
    }

    @Test
    void where_choosesRowsOfAllPartitions_withTheirLargeObjects() throws SQLException {
        run("""
            CREATE TABLE customer AS SELECT 42 AS id, 'Ann' AS name;
            CREATE TABLE orders (id integer PRIMARY KEY, customer_id integer, note text, scan oid) PARTITION BY HASH (id);
            CREATE TABLE orders_0 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 0);
            CREATE TABLE orders_1 PARTITION OF orders FOR VALUES WITH (MODULUS 2, REMAINDER 1);
            INSERT INTO orders SELECT i, i % 500, E'a "b"\\n' || i, CASE WHEN i IN (42, 43) THEN lo_from_bytea(900000 + i, 'x') END FROM generate_series(1, 30000) i;
            UPDATE orders SET note = 'moved' WHERE id % 7 = 0""");
        List<String> some = UndoBench.rows(session, "(SELECT * FROM orders WHERE customer_id = 42)");
        List<String> most = UndoBench.rows(session, "(SELECT * FROM orders WHERE customer_id <> 42)");
        String xid =
                "--xid=" + UndoBench.commit(session, "DROP TABLE orders; SELECT lo_unlink(900042), lo_unlink(900043)");
        String table = "--table=shop.public.orders";

        bench.load(bench.rescue(0, xid, "--exclusive", table, "--where=orders.customer_id = 42", "--out=some.sql"));
        assertThat(UndoBench.rows(session, "orders")).isEqualTo(some);
        assertThat(texts("SELECT oid FROM pg_largeobject_metadata")).containsExactly("900042");

        run("TRUNCATE orders");
        String ann = "--where=customer_id IN (SELECT id FROM customer WHERE name = 'Ann')";
        bench.load(bench.rescue(0, xid, "--exclusive", table, ann, "--out=some.csv"));
        assertThat(UndoBench.rows(session, "orders")).isEqualTo(some);

        bench.load(bench.rescue(
                0, xid, "--exclusive", table, "--where=customer_id <> 42", "--load-as=most", "--out=most.sql"));
        assertThat(UndoBench.rows(session, "most")).isEqualTo(most);

        assertThat(bench.rescue(8, xid, "--exclusive", table, "--where=id < 0", "--out=none.sql")
                        .errors())
                .contains("no rows that match --where");
        assertThat(bench.rescue(2, xid, "--exclusive", table, "--where=lo_unlink(scan) = price", "--out=none.sql")
                        .errors())
                .contains("--where has failed", "price");
    }

    @Test
    void whereWithDataOnly_noticesMatchingRowsThatLaterWorkHasDeleted() throws SQLException {
        run(
                "CREATE TABLE item (id integer PRIMARY KEY, shelf integer); INSERT INTO item SELECT i, i % 10 FROM generate_series(1, 100) i");
        List<String> shelf = UndoBench.rows(session, "(SELECT * FROM item WHERE shelf = 2)");
        run("DELETE FROM item WHERE id <= 50");
        Programs.Outcome report = bench.rescue(
                0, "--table=item", "--before=delete from item", "--where=shelf = 2", "--data-only", "--out=item.sql");

        run("DELETE FROM item WHERE id = 92");
        assertThat(bench.psqlIn("shop", "item.sql").output()).contains("6 missing", "the accident has removed 5");

        run("INSERT INTO item VALUES (92, 2)");
        bench.load(report);
        assertThat(UndoBench.rows(session, "(SELECT * FROM item WHERE shelf = 2 OR id <= 50)"))
                .isEqualTo(shelf);
    }
}
