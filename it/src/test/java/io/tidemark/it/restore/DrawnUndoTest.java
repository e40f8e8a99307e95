package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.AskedSeeds;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.extras.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws a schema, a bad transaction, and other work before, beside and after it. A twin of the schema gets only the other work.
 * {@code -Dtidemark.seeds=17} or {@code 1-50,77} runs these seeds.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DrawnUndoTest {
    private static final int SEEDS_OF_A_BACKUP = 8;

    private UndoBench bench;

    @BeforeAll
    void start(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
    }

    @AfterAll
    void stop() {
        bench.close();
    }

    static LongStream seeds() {
        return AskedSeeds.or("1-" + Effort.scaled(2, 200));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void script_leavesOnlyTheIndependentWork_orNamesTheConflicts(long seed) throws SQLException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        DrawnShop shop = new DrawnShop(random);
        String file = seed + ".sql";
        try (Connection session = bench.server.connect()) {
            Cluster.execute(session, "DROP SCHEMA IF EXISTS live, twin CASCADE");
            inBoth(session, shop.create());
            work(session, shop, random, 0);
            String xid = badTransaction(session, shop, random, seed % SEEDS_OF_A_BACKUP == 0);
            work(session, shop, random, 1);
            boolean depends = seed % 2 == 0 && affected(session, shop.dependent()) > 0;
            bench.extract(0, "--undo", "--xid", xid, "--database", "postgres", "--out", file);
            work(session, shop, random, 1);

            if (depends) {
                requireConflict(session, file);
            } else {
                bench.undo(file);
                assertThat(rows(session, "live")).isEqualTo(rows(session, "twin"));
                assertThat(bench.undo(file).output()).contains("Nothing was changed");
                assertThat(rows(session, "live")).isEqualTo(rows(session, "twin"));
            }
            System.out.println("seed " + seed + " passed " + (depends ? "with conflicts" : "without conflicts"));
        }
    }

    private String badTransaction(Connection other, DrawnShop shop, Random random, boolean duringABackup)
            throws SQLException {
        try (Connection bad = bench.server.connect();
                Connection holder = bench.server.connect()) {
            Cluster.execute(holder, "BEGIN");
            inBoth(
                    holder,
                    "SELECT FROM " + DrawnShop.PARENT + " WHERE grp = " + DrawnShop.SHARED_GROUP + " FOR KEY SHARE");
            Cluster.execute(bad, "BEGIN; " + shop.updateOfSharedRow().replace("SHOP", "live"));
            for (int i = random.nextInt(6); i >= 0; i--) {
                String statement = shop.statement(0).replace("SHOP", "live");
                Cluster.execute(
                        bad,
                        switch (random.nextInt(5)) {
                            case 0 -> "SAVEPOINT s; " + statement + " ROLLBACK TO s";
                            case 1 -> "SAVEPOINT s; " + statement + " RELEASE s";
                            default -> statement;
                        });
                inBoth(other, shop.statement(1));
            }
            if (duringABackup) {
                bench.cluster.backup(bench.server);
            }
            // This work is still open at the commit.
            inBoth(holder, shop.statement(1));
            String xid = Cluster.text(bad, "SELECT pg_current_xact_id()");
            if (random.nextInt(6) == 0) {
                Cluster.execute(bad, "PREPARE TRANSACTION 'bad'");
                Cluster.execute(bad, "COMMIT PREPARED 'bad'");
            } else {
                Cluster.execute(bad, "COMMIT");
            }
            Cluster.execute(holder, "COMMIT");
            return xid;
        }
    }

    private void requireConflict(Connection session, String file) throws SQLException {
        List<List<String>> before = rows(session, "live");
        String dependent = "(SELECT * FROM " + DrawnShop.PARENT.replace("SHOP", "live")
                + " WHERE n = 999999 OR real = 7 OR id IN (SELECT parent FROM live.child WHERE n = -1))";
        List<String> later = UndoBench.rows(session, dependent);

        Programs.Outcome refused = bench.psql(file);

        assertThat(refused.exit()).as(refused.said()).isEqualTo(3);
        assertThat(refused.said()).contains("Rows with conflicts", "live.", "nothing was changed");
        assertThat(rows(session, "live")).isEqualTo(before);

        bench.undo(file, "-v", "skip_conflicts=on");

        List<List<String>> skipped = rows(session, "live");
        assertThat(skipped).isNotEqualTo(before);
        assertThat(UndoBench.rows(session, dependent)).isEqualTo(later);
        // PostgreSQL checks all rows for a new constraint.
        Cluster.execute(
                session,
                "BEGIN; ALTER TABLE live.child ADD FOREIGN KEY (parent) REFERENCES %1$s (id); ALTER TABLE %1$s ADD UNIQUE (pos); ROLLBACK"
                        .formatted(DrawnShop.PARENT.replace("SHOP", "live")));
        bench.undo(file, "-v", "skip_conflicts=on");
        assertThat(rows(session, "live")).isEqualTo(skipped);
    }

    private static int affected(Connection session, String sql) throws SQLException {
        Cluster.execute(session, "SET shop.step = dependent");
        try (Statement statement = session.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    private static void work(Connection session, DrawnShop shop, Random random, int group) throws SQLException {
        for (int i = random.nextInt(3); i > 0; i--) {
            inBoth(session, shop.statement(group));
        }
    }

    private static void inBoth(Connection session, String sql) throws SQLException {
        Cluster.execute(session, sql.replace("SHOP", "live"));
        Cluster.execute(session, sql.replace("SHOP", "twin"));
    }

    private static List<List<String>> rows(Connection session, String schema) throws SQLException {
        List<List<String>> all = new ArrayList<>();
        for (String table : DrawnShop.TABLES) {
            all.add(UndoBench.rows(session, table.replace("SHOP", schema)));
        }
        return all;
    }
}
