package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory of {@code extract --undo} does not grow with the rows. Prints how long each step has taken. */
@ExtendWith(TestEnvironment.Provided.class)
final class LargeUndoTest {
    @ParameterizedTest
    @ValueSource(ints = {1_000_000, 10_000_000})
    void tenthOfATable_comesBack_inTheSameSmallHeap(int rows, TestEnvironment environment)
            throws SQLException, IOException {
        assumeTrue(Effort.atLeast(2), "runs with -Dtidemark.effort=2 and above");
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment), 16);
                Connection session = bench.server.connect()) {
            Cluster.execute(
                    session,
                    "CREATE TABLE t AS SELECT i AS id, 'row ' || i AS content FROM generate_series(1, " + rows
                            + ") i; ALTER TABLE t ADD PRIMARY KEY (id)");
            bench.cluster.backup(bench.server);
            String xid = UndoBench.commit(session, "DELETE FROM t WHERE id % 10 = 0");
            Cluster.archiveEverything(session);
            Clock clock = Clock.systemUTC();
            Instant begun = clock.instant();

            bench.extract(
                    bench.cluster.product().with(environment.programs().with(Map.of("TIDEMARK_JAVA_OPTS", "-Xmx96m"))),
                    0,
                    "--undo",
                    "--xid",
                    xid,
                    "--out",
                    "undo.sql");
            Instant extracted = clock.instant();
            bench.undo("undo.sql");

            System.out.printf(
                    "%d of %d rows: extract %s, script %s%n",
                    rows / 10, rows, Duration.between(begun, extracted), Duration.between(extracted, clock.instant()));
            assertThat(Cluster.text(session, "SELECT count(*) FROM t WHERE content = 'row ' || id"))
                    .isEqualTo(Integer.toString(rows));
        }
    }

    @Test
    void updatedRows_arePairedAndMerged_inTheSameSmallHeap(TestEnvironment environment) throws SQLException {
        assumeTrue(Effort.atLeast(2), "runs with -Dtidemark.effort=2 and above");
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment), 16);
                Connection session = bench.server.connect()) {
            Cluster.execute(session, """
                    CREATE TABLE item AS SELECT i AS id, i AS price, 5 AS stock FROM generate_series(1, 200000) i;
                    CREATE TABLE sale AS SELECT id, id AS item FROM item WHERE id % 5 = 0;
                    ALTER TABLE item ADD PRIMARY KEY (id);
                    ALTER TABLE sale ADD PRIMARY KEY (id), ADD FOREIGN KEY (item) REFERENCES item""");
            String xid = UndoBench.commit(session, "UPDATE item SET price = 0");
            Cluster.execute(session, "UPDATE item SET stock = 4 WHERE id % 50 = 0");

            Programs.Outcome extracted = bench.extract(
                    bench.cluster.product().with(environment.programs().with(Map.of("TIDEMARK_JAVA_OPTS", "-Xmx96m"))),
                    0,
                    "--undo",
                    "--xid",
                    xid,
                    "--out",
                    "undo.sql");
            Programs.Outcome loaded = bench.undo("undo.sql", "-v", "merge_columns=on");

            System.out.printf("200000 updated rows: extract %s, script %s%n", extracted.took(), loaded.took());
            assertThat(loaded.output()).contains("Merged rows: 4000");
            assertThat(Cluster.text(session, "SELECT sum(stock) FROM item WHERE price = id"))
                    .isEqualTo("996000");
        }
    }
}
