package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Effort;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A table is dropped after a failover, and later a database. Nobody knows when, and the load continues. {@code restore
 * --before} must bring back every row that was committed before the drop.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BeforeDropTest {
    private static final long SEED = 25_009;
    private static final int AFTERWARDS = 7;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);

    BeforeDropTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void dropATableAndADatabase() throws SQLException {
        int transactions = Effort.scaled(2_000, 200_000);
        System.out.println("seed " + SEED + ", " + transactions + " transactions");
        cluster.initRepositories();
        PostgresServer primary = cluster.newServer(Map.of());
        primary.start();
        try (Connection session = primary.connect()) {
            ledger.create(session);
            Cluster.execute(session, "CREATE DATABASE crm");
            ledger.write(session, 10);
        }
        cluster.backup(primary);
        try (Connection session = primary.connect()) {
            ledger.write(session, 20);
            ledger.writeInServer(session, transactions / 2);
            Cluster.execute(session, "VACUUM FULL journal");
            Cluster.archiveEverything(session);
        }
        cluster.destroy(primary);

        PostgresServer next = cluster.restore("next", "--latest", "--same-cluster");
        next.start();
        try (Connection session = next.connect()) {
            Cluster.awaitPromotion(session);
            ledger.write(session, 20);
            ledger.writeInServer(session, transactions / 2);
            Cluster.execute(session, "DROP TABLE journal");
            for (int i = 0; i < AFTERWARDS; i++) {
                Cluster.execute(session, "CREATE TABLE later_" + i + " ()");
            }
            Cluster.execute(session, "DROP DATABASE crm");
            Cluster.archiveEverything(session);
        }
        cluster.destroy(next);
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void everyRowCommittedBeforeTheDrop_isRestored() throws SQLException {
        String done = cluster.run(
                        "restore",
                        "--to",
                        cluster.newDirectory("copy").toString(),
                        "--before",
                        "DROP TABLE IF EXISTS journal CASCADE;",
                        "--yes",
                        "--json")
                .output();

        JsonObject before = JsonParser.parseString(done).getAsJsonObject().getAsJsonObject("before");
        System.out.println(before);
        assertThat(before.get("laterTransactions").getAsInt()).isEqualTo(AFTERWARDS + 1);
        assertThat(cluster.recovered(cluster.serverOn("copy")))
                .isEqualTo(ledger.last().state());
    }

    /** PostgreSQL removes the database's files before the commit, and marks the database as invalid even earlier. */
    @Test
    void droppedDatabase_acceptsConnectionsAgain() throws SQLException {
        PostgresServer copy = cluster.restore("crm", "--before", "drop database crm", "--yes");
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
            assertThat(
                            Cluster.text(
                                    session,
                                    "SELECT datconnlimit || ' ' || pg_database_size(oid) / 1000000 FROM pg_database WHERE datname = 'crm'"))
                    .isEqualTo("-1 7");
        } finally {
            cluster.destroy(copy);
        }
    }
}
