package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Prints how the time of a rescue grows. It asserts only the results. */
@ExtendWith(TestEnvironment.Provided.class)
final class RescueTimesTest {
    private static final int ROUNDS = 3;
    private static final int ROWS = 300;

    @BeforeEach
    void onlyOnRequest() {
        assumeTrue(Effort.atLeast(2), "runs with -Dtidemark.effort=2 and above");
    }

    @Test
    void undoOfManyTransactions_besideThatOfOneWithAsManyRows(TestEnvironment environment) throws SQLException {
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment));
                Connection session = bench.newDatabase("shop", "UTF8")) {
            Cluster.execute(session, "CREATE TABLE item (id integer PRIMARY KEY, price integer)");
            Cluster.execute(session, "INSERT INTO item SELECT i, i FROM generate_series(1, 10000) i");
            for (int round = 0; round < ROUNDS; round++) {
                bench.cluster.backup(bench.server);
                String xid = UndoBench.commit(session, "UPDATE item SET price = 0 WHERE id <= " + ROWS);
                long one = undo(bench, session, "--xid=" + xid);

                bench.cluster.backup(bench.server);
                String from = Cluster.text(session, "SELECT clock_timestamp()");
                for (int id = 1; id <= ROWS; id++) {
                    Cluster.execute(session, "UPDATE item SET price = 0 WHERE id = " + id);
                }
                long many = undo(
                        bench, session, "--from=" + from, "--to=" + Cluster.text(session, "SELECT clock_timestamp()"));
                System.out.println("the undo of one transaction took " + one + " ms, and that of " + ROWS + " took "
                        + many + " ms");
            }
        }
    }

    /** {@code -Dtidemark.older=LAUNCHER} names the launcher of 2.0.0, whose undo has no proof. */
    @Test
    void undoOf1000RowsIn2Gigabytes_besideThatWithoutAProof(TestEnvironment environment) throws SQLException {
        String older = System.getProperty("tidemark.older");
        assumeTrue(older != null, "needs: -Dtidemark.older");
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment), 64);
                Connection session = bench.newDatabase("shop", "UTF8")) {
            Cluster.execute(session, """
                CREATE TABLE item AS SELECT i AS id, i AS price, md5(i::text) AS name, repeat('x', 60) AS note FROM generate_series(1, 15000000) i;
                ALTER TABLE item ADD PRIMARY KEY (id)""");
            Cluster.execute(session, "VACUUM item");
            Cluster.archiveEverything(session);
            bench.cluster.backup(bench.server);
            System.out.println("the table has " + Cluster.text(session, "SELECT pg_table_size('item')") + " bytes");
            for (int step : List.of(1, 15_000)) {
                String ids = "id IN (SELECT i * " + step + " FROM generate_series(1, 1000) i)";
                String xid = UndoBench.commit(session, "UPDATE item SET price = 0 WHERE " + ids);
                String command = bench.typed("--undo", "--xid=" + xid, "--database=shop", "--out=undo.sql");
                for (int round = 0; round < ROUNDS; round++) {
                    long without = millis(bench, "rm -f undo.sql; " + command.replaceFirst("^\\S+", older));
                    long with = millis(bench, "rm undo.sql; " + command);
                    System.out.println(
                            "rows " + step + " apart: " + with + " ms, and " + without + " ms without a proof");
                }
                assertThat(bench.psqlIn("shop", "undo.sql").output()).contains("is undone");
                assertThat(Cluster.text(session, "SELECT count(*) FROM item WHERE price = id AND " + ids))
                        .isEqualTo("1000");
            }
        }
    }

    private static long millis(UndoBench bench, String command) {
        long began = System.nanoTime();
        bench.must(command);
        return Duration.ofNanos(System.nanoTime() - began).toMillis();
    }

    private static long undo(UndoBench bench, Connection session, String... which) throws SQLException {
        String command = bench.typed(which) + " --undo --table shop.public.item --out - | " + bench.psqlFor("shop");
        long took = millis(bench, command);
        assertThat(Cluster.text(session, "SELECT count(*) FROM item WHERE price = id"))
                .isEqualTo("10000");
        return took;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 10_000})
    void searchOfAParent_withNewPartitions(int partitions, TestEnvironment environment) throws SQLException {
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment));
                Connection session = bench.newDatabase("shop", "UTF8")) {
            Cluster.execute(session, "CREATE TABLE sale (id integer) PARTITION BY LIST (id)");
            bench.cluster.backup(bench.server);
            for (int id = 1; id <= partitions; id++) {
                Cluster.execute(
                        session,
                        "CREATE TABLE sale_%1$d PARTITION OF sale FOR VALUES IN (%1$d); INSERT INTO sale_%1$d VALUES (%1$d)"
                                .formatted(id));
            }
            String xid = UndoBench.commit(session, "DELETE FROM sale_" + partitions);
            Cluster.archiveEverything(session);
            for (int round = 0; round < ROUNDS; round++) {
                long began = System.nanoTime();
                assertThat(bench.cluster
                                .run("wal", "find", "--table", "shop.public.sale")
                                .output())
                        .contains(xid);
                System.out.println("the search of " + partitions + " new partitions took "
                        + Duration.ofNanos(System.nanoTime() - began).toMillis() + " ms");
            }
        }
    }
}
