package io.tidemark.it.rescue;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit counts for every command, even if its record has megabytes, or covers whole segments. */
@ExtendWith(TestEnvironment.Provided.class)
final class LargeCommitsTest {
    /** Each row gets a subtransaction, which takes four bytes in the commit. The unlogged table keeps the other WAL small. */
    private static final String SUBTRANSACTIONS = """
            DO $$ BEGIN FOR i IN 1..%d LOOP
                BEGIN INSERT INTO scratch VALUES (i); EXCEPTION WHEN OTHERS THEN RAISE; END;
            END LOOP; END $$;
            SAVEPOINT last; INSERT INTO ship VALUES (2); RELEASE last""";

    private static final String TABLES =
            "CREATE TABLE ship (id integer); CREATE UNLOGGED TABLE scratch (id integer); INSERT INTO ship VALUES (1)";

    private static final String ROWS = "SELECT count(*) FROM ship";

    @ParameterizedTest
    @CsvSource({"16, 270000, COMMIT", "1, 560000, PREPARE TRANSACTION 'large'"})
    void commitWithManySubtransactions_isRestoredFoundAndUndone(
            int segmentMegabytes, int subtransactions, String end, TestEnvironment environment) throws SQLException {
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment), segmentMegabytes);
                Connection session = bench.server.connect()) {
            Cluster.execute(session, TABLES);
            Cluster.execute(session, "BEGIN; " + SUBTRANSACTIONS.formatted(subtransactions));
            String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
            Cluster.execute(session, end);
            if (!end.equals("COMMIT")) {
                Cluster.execute(session, "COMMIT PREPARED 'large'");
            }
            String after = Cluster.text(session, "SELECT clock_timestamp()");
            Cluster.text(session, "SELECT pg_create_restore_point('later')");
            Cluster.archiveEverything(session);

            assertThat(restored(bench.cluster, ROWS, "time", "--time", after)).isEqualTo("2");
            assertThat(restored(bench.cluster, ROWS, "xid", "--xid", xid)).isEqualTo("2");
            assertThat(bench.cluster
                            .run("wal", "find", "--table", "ship", "--json")
                            .output())
                    .contains("\"xid\":" + xid);

            bench.load(bench.rescue(0, "--undo", "--database", "postgres", "--xid", xid, "--out", "undo.sql"));
            assertThat(Cluster.text(session, ROWS)).isEqualTo("1");
        }
    }

    @Test
    void commitThatDropsManyTables_isFoundByTheirNames(TestEnvironment environment) throws SQLException {
        try (UndoBench bench = new UndoBench(environment, Cluster.of(environment), 16);
                Connection session = bench.server.connect()) {
            Cluster.execute(session, """
                    CREATE SCHEMA shop;
                    DO $$ BEGIN FOR i IN 1..350 LOOP
                        EXECUTE format('CREATE TABLE shop.t%s (%s)', i, (SELECT string_agg('c' || n || ' integer', ',') FROM generate_series(1, 100) n));
                    END LOOP; END $$""");
            Cluster.execute(session, "DROP SCHEMA shop CASCADE");
            Cluster.archiveEverything(session);

            String tables = "SELECT count(*) FROM pg_tables WHERE schemaname = 'shop'";
            assertThat(restored(bench.cluster, tables, "table", "--before", "drop table shop.t349", "--yes"))
                    .isEqualTo("350");
            assertThat(restored(bench.cluster, tables, "schema", "--before", "drop schema shop", "--yes"))
                    .isEqualTo("350");
        }
    }

    private static String restored(Cluster cluster, String question, String name, String... target)
            throws SQLException {
        PostgresServer copy = cluster.restore(name, target);
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            return Cluster.text(session, question);
        } finally {
            cluster.destroy(copy);
        }
    }
}
