package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code --before} finds each statement, and never guesses between several. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SeveralMatchesTest {
    private final UndoBench bench;
    private final Connection session;
    private int files;

    SeveralMatchesTest(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
        session = bench.newDatabase("shop", "UTF8");
        Cluster.execute(session, PgTde.UNENFORCED);
        bench.cluster.backup(bench.server);
    }

    @AfterAll
    void close() throws SQLException {
        session.close();
        bench.close();
    }

    private void fill(String table, int rows) throws SQLException {
        Cluster.execute(session, "INSERT INTO " + table + " SELECT generate_series(1, " + rows + ")");
    }

    private Programs.Outcome rescue(int exit, String table, String... options) throws SQLException {
        List<String> words = new ArrayList<>(List.of("--table=" + table, "--yes", "--out=" + files++ + ".csv"));
        words.addAll(List.of(options));
        return bench.rescue(exit, words.toArray(String[]::new));
    }

    /** Follows the options that a refusal lists for a transaction. */
    private String choose(String table, Programs.Outcome refusal, String xid) throws SQLException {
        Matcher listed = Pattern.compile("(?m)^\\s*\\d+\\s+" + xid + "\\s.*--lsn (\\S+) --exclusive")
                .matcher(refusal.errors());
        assertThat(listed.find()).as(refusal.errors()).isTrue();
        return rescue(0, table, "--lsn=" + listed.group(1), "--exclusive", "--database=shop")
                .output();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "typed | ALTER TABLE @ ALTER id TYPE bigint; TRUNCATE @",
                "switched | ALTER TABLE @ ALTER id TYPE bigint; SELECT pg_switch_wal(); TRUNCATE @; SELECT pg_switch_wal()",
                "renamed | TRUNCATE @; ALTER TABLE @ RENAME TO gone",
                "dropped | TRUNCATE @; DROP TABLE @"
            })
    void truncateAmongOtherDdl_isFound_andTheOlderOneIsNotTaken(String table, String statements) throws SQLException {
        Cluster.execute(session, "CREATE TABLE " + table + " (id integer)");
        fill(table, 3);
        Cluster.execute(session, "TRUNCATE " + table);
        fill(table, 1000);
        String since = Cluster.text(session, "SELECT clock_timestamp()");
        String xid = UndoBench.commit(session, statements.replace("@", table));

        assertThat(choose(table, rescue(8, table, "--before=truncate " + table), xid))
                .contains("1000 rows");
        assertThat(rescue(0, table, "--before=truncate " + table, "--since=" + since)
                        .output())
                .contains("1000 rows");
    }

    @Test
    void lockOnAPartitionedTable_isNoTruncation_butItsTruncationIsFoundAcrossSegments() throws SQLException {
        Cluster.execute(
                session,
                "CREATE TABLE sale (id integer) PARTITION BY HASH (id); CREATE TABLE cart (id integer);"
                        + " CREATE TABLE sale_0 PARTITION OF sale FOR VALUES WITH (MODULUS 2, REMAINDER 0);"
                        + " CREATE TABLE sale_1 PARTITION OF sale FOR VALUES WITH (MODULUS 2, REMAINDER 1)");
        fill("sale", 500);
        UndoBench.commit(session, "TRUNCATE sale; SELECT pg_switch_wal()");
        UndoBench.commit(session, "LOCK sale; TRUNCATE cart");
        UndoBench.commit(session, "TRUNCATE sale_0");

        assertThat(rescue(0, "sale", "--before=truncate sale").output()).contains("500 rows");
    }

    @Test
    void truncationOfAPartitionedTable_isFound_ifABackupBeganInItsTransaction() throws SQLException {
        Cluster.execute(
                session,
                "CREATE TABLE visit (id integer) PARTITION BY LIST (id); CREATE TABLE visits PARTITION OF visit DEFAULT");
        fill("visit", 200);
        Cluster.execute(session, "BEGIN; TRUNCATE visit");
        bench.cluster.backup(bench.server);
        Cluster.execute(session, "COMMIT");

        assertThat(rescue(0, "visit", "--before=truncate visit").output()).contains("200 rows");
    }

    @Test
    void truncation_isFound_inADatabaseThatHasGotTheTableFromItsTemplate() throws SQLException {
        try (Connection template = bench.newDatabase("pattern", "UTF8")) {
            Cluster.execute(template, "CREATE TABLE price AS SELECT generate_series(1, 70) AS id");
        }
        Cluster.execute(session, "CREATE DATABASE tenant TEMPLATE pattern");
        try (Connection tenant = bench.server.connect("tenant")) {
            Cluster.execute(tenant, "TRUNCATE price");
        }

        assertThat(rescue(0, "tenant.public.price", "--before=truncate price").output())
                .contains("70 rows");
    }

    @Test
    void sameNameInAnotherDatabase_letsTheUserChoose() throws SQLException {
        Cluster.execute(session, "CREATE TABLE orders (id integer)");
        fill("orders", 100);
        String xid = UndoBench.commit(session, "DROP TABLE orders");
        try (Connection test = bench.newDatabase("shop_test", "UTF8")) {
            Cluster.execute(test, "CREATE TABLE orders AS SELECT 1 AS id");
            Cluster.execute(test, "DROP TABLE orders");
        }

        Programs.Outcome refusal = rescue(8, "orders", "--before=drop table orders");

        assertThat(refusal.errors()).contains("2 transactions match", "in database shop_test");
        assertThat(choose("orders", refusal, xid)).contains("100 rows");
        assertThat(rescue(0, "orders", "--before=drop table shop.public.orders").output())
                .contains("100 rows");
    }

    @Test
    void columnThatWasDroppedTwice_letsTheUserChoose_andARescueOfNothingIsRefused() throws SQLException {
        Cluster.execute(
                session,
                "CREATE TABLE client AS SELECT i AS id, 'note' AS note FROM generate_series(1, 100) i; CREATE TABLE nobody (id integer)");
        String xid = UndoBench.commit(session, "ALTER TABLE client DROP note");
        Cluster.execute(session, "ALTER TABLE client ADD note text");
        bench.cluster.backup(bench.server);
        String since = Cluster.text(session, "SELECT clock_timestamp()");
        Cluster.execute(session, "ALTER TABLE client DROP note; TRUNCATE nobody");
        String before = "--before=alter table client drop column note";

        assertThat(choose("client", rescue(8, "client", before), xid)).contains("100 rows");
        assertThat(rescue(8, "client", before, "--since=" + since).errors()).contains("column note has no values");
        assertThat(rescue(8, "nobody", "--before=truncate nobody").errors()).contains("has no rows at the target");
    }

    @Test
    void equallySmallTransactions_areNotOfferedAsTheLargest() throws SQLException {
        Cluster.execute(session, "CREATE TABLE stock (id integer)");
        fill("stock", 20);
        for (int id = 1; id <= 12; id++) {
            Cluster.execute(session, "UPDATE stock SET id = -id WHERE id = " + id);
        }
        assertThat(rescue(8, "stock", "--before=update stock").errors())
                .doesNotContain("The largest is")
                .contains("--from TIME");
        assertThat(bench.cluster
                        .run("wal", "find", "--table=stock", "--count=1")
                        .said())
                .doesNotContain("the most rows");

        String xid = UndoBench.commit(session, "UPDATE stock SET id = -id WHERE id > 12");
        Cluster.archiveEverything(session);
        assertThat(bench.cluster.run("wal", "find", "--table=stock").said())
                .contains("transaction " + xid + ", which updated the most rows");
    }
}
