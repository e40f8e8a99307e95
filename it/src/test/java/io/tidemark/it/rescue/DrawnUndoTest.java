package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.AskedSeeds;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Draws a schema, a bad transaction, and other work before, beside and after it. A twin of the schema gets only the other work.
 * Of four seeds, two have later work on other rows, one has work that depends on the mistake, and one has independent work on the same rows.
 * {@code -Dtidemark.seeds=17} or {@code 1-50,77} runs these seeds.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DrawnUndoTest {
    private static final int SEEDS_OF_A_BACKUP = 8;

    /** Each has bytes that are valid in it. Some of them have no equivalent in Unicode. */
    private static final List<Encoding> ENCODINGS = List.of(
            new Encoding("postgres", "UTF8", "c3bcf09f9880"),
            new Encoding("ascii", "SQL_ASCII", "fcff"),
            new Encoding("windows", "WIN1252", "fc81"),
            new Encoding("japanese", "EUC_JP", "a4a2f5a1"));

    private final Set<String> databases = new HashSet<>(Set.of("postgres"));
    private UndoBench bench;
    private String database = "postgres";

    private record Encoding(String database, String name, String bytes) {}

    @BeforeAll
    void start(TestEnvironment environment) throws SQLException {
        bench = new UndoBench(environment, Cluster.of(environment));
    }

    @AfterAll
    void stop() {
        bench.close();
    }

    static LongStream seeds() {
        return AskedSeeds.or("1-" + Effort.scaled(3, 300));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void script_leavesOnlyTheIndependentWork_orNamesTheConflicts(long seed) throws SQLException {
        System.out.println("seed " + seed);
        Random random = new Random(new SplittableRandom(seed).nextLong());
        DrawnShop shop = new DrawnShop(random);
        DrawnClients clients = new DrawnClients(random);
        // A new database takes time, so the seeds of a short run have none.
        Encoding encoding = ENCODINGS.get(seed < 4 ? 0 : random.nextInt(ENCODINGS.size()));
        database = encoding.database();
        if (databases.add(database)) {
            bench.newDatabase(database, encoding.name()).close();
            bench.cluster.backup(bench.server);
        }
        String file = seed + ".sql";
        try (Connection session = bench.server.connect(database)) {
            Cluster.execute(session, "DROP SCHEMA IF EXISTS live, twin CASCADE");
            inBoth(session, shop.create() + clients.create(encoding.bytes()));
            work(session, shop, random, 0);
            String xid = badTransaction(session, shop, clients, random, seed % SEEDS_OF_A_BACKUP == 0);
            work(session, shop, random, 1);
            boolean depends = seed % 4 == 2 && affected(session, shop.dependent()) > 0;
            bench.extract(0, "--undo", "--xid", xid, "--database", database, "--out", file);
            work(session, shop, random, 1);

            String how = depends ? "with conflicts" : "without conflicts";
            if (depends) {
                requireConflict(session, file);
            } else if (seed % 4 == 3) {
                for (int i = random.nextInt(4); i >= 0; i--) {
                    inBoth(session, clients.laterWork());
                }
                how = requireTwinOrConflict(session, file);
            } else {
                undo(file);
                assertThat(rows(session, "live")).isEqualTo(rows(session, "twin"));
                assertThat(undo(file).output()).contains("Nothing was changed");
                assertThat(rows(session, "live")).isEqualTo(rows(session, "twin"));
            }
            System.out.println("seed " + seed + " passed " + how);
        }
    }

    private Programs.Outcome undo(String file, String... options) {
        Programs.Outcome outcome = bench.psqlIn(database, file, options);
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome;
    }

    /** Returns how the script has ended. */
    private String requireTwinOrConflict(Connection session, String file) throws SQLException {
        List<List<String>> before = rows(session, "live");
        for (String merging : List.of("off", "on")) {
            Programs.Outcome outcome = bench.psqlIn(database, file, "-v", "merge_columns=" + merging);
            if (outcome.succeeded()) {
                assertThat(rows(session, "live")).as(outcome.said()).isEqualTo(rows(session, "twin"));
                return merging.equals("on") ? "with merged columns" : "without conflicts";
            }
            assertThat(outcome.said()).contains("Rows with conflicts", "live.", "nothing was changed");
            assertThat(rows(session, "live")).isEqualTo(before);
        }
        List<String> wrongOrRight = new ArrayList<>(owners(session, "live"));
        wrongOrRight.addAll(owners(session, "twin"));

        undo(file, "-v", "skip_conflicts=on", "-v", "merge_columns=on");

        assertThat(owners(session, "live")).isSubsetOf(wrongOrRight);
        assertThat(Cluster.texts(session, "SELECT name FROM live.client")).doesNotHaveDuplicates();
        assertThat(Cluster.texts(session, "SELECT no FROM live.purchase")).doesNotHaveDuplicates();
        return "with conflicts";
    }

    private static List<String> owners(Connection session, String schema) throws SQLException {
        return UndoBench.rows(session, DrawnClients.OWNERS.replace("SHOP", schema));
    }

    private String badTransaction(
            Connection other, DrawnShop shop, DrawnClients clients, Random random, boolean duringABackup)
            throws SQLException {
        try (Connection bad = bench.server.connect(database);
                Connection holder = bench.server.connect(database)) {
            Cluster.execute(holder, "BEGIN");
            inBoth(
                    holder,
                    "SELECT FROM " + DrawnShop.PARENT + " WHERE grp = " + DrawnShop.SHARED_GROUP + " FOR KEY SHARE");
            Cluster.execute(bad, "BEGIN; " + shop.updateOfSharedRow().replace("SHOP", "live"));
            for (int i = random.nextInt(6); i >= 0; i--) {
                String statement = (shop.statement(0) + (i < 3 ? clients.mistake() : "")).replace("SHOP", "live");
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

        Programs.Outcome refused = bench.psqlIn(database, file);

        assertThat(refused.exit()).as(refused.said()).isEqualTo(3);
        assertThat(refused.said()).contains("Rows with conflicts", "live.", "nothing was changed");
        assertThat(rows(session, "live")).isEqualTo(before);

        undo(file, "-v", "skip_conflicts=on");

        List<List<String>> skipped = rows(session, "live");
        assertThat(skipped).isNotEqualTo(before);
        assertThat(UndoBench.rows(session, dependent)).isEqualTo(later);
        // PostgreSQL checks all rows for a new constraint.
        Cluster.execute(
                session,
                "BEGIN; ALTER TABLE live.child ADD FOREIGN KEY (parent) REFERENCES %1$s (id); ALTER TABLE %1$s ADD UNIQUE (pos); ROLLBACK"
                        .formatted(DrawnShop.PARENT.replace("SHOP", "live")));
        undo(file, "-v", "skip_conflicts=on");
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
        for (String table : Stream.concat(DrawnShop.TABLES.stream(), DrawnClients.TABLES.stream())
                .toList()) {
            // The driver cannot read every byte of a text.
            all.add(Cluster.texts(
                    session,
                    "SELECT encode(convert_to(t::text, getdatabaseencoding()), 'escape') FROM "
                            + table.replace("SHOP", schema) + " t ORDER BY 1"));
        }
        return all;
    }
}
