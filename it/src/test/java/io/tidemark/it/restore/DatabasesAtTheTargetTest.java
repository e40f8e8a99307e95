package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Databases are created, renamed and dropped after the backup. A restore must see them as they are at its target. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DatabasesAtTheTargetTest {

    private final Cluster cluster;
    private String beforeRenaming = "";
    private String beforeTheDrop = "";
    private String xidOfTheDrop = "";
    private String duringTheDrop = "";

    DatabasesAtTheTargetTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @BeforeAll
    void changeDatabases() throws Exception {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            for (String name : List.of("shop", "staging", "pattern", "doomed", "slow")) {
                Cluster.execute(session, "CREATE DATABASE " + name + " STRATEGY file_copy");
                try (Connection own = connect(server, name)) {
                    Cluster.execute(own, "CREATE TABLE t USING heap AS SELECT '" + name + "' AS origin");
                }
            }
            cluster.backup(server);
            beforeRenaming = Cluster.text(session, "SELECT clock_timestamp()");
            Cluster.execute(session, "VACUUM FULL pg_database");
            Cluster.execute(session, "ALTER DATABASE shop RENAME TO retired");
            Cluster.execute(session, "ALTER DATABASE staging RENAME TO shop");
            Cluster.execute(session, "CREATE DATABASE young TEMPLATE pattern STRATEGY file_copy");
            Cluster.execute(session, "BEGIN; ALTER DATABASE shop RENAME TO never; SELECT pg_switch_wal(); ROLLBACK");
            xidOfTheDrop = Cluster.text(session, "SELECT pg_current_xact_id()::text::bigint + 1");
            beforeTheDrop = Cluster.text(session, "SELECT clock_timestamp()");
            Cluster.execute(session, "DROP DATABASE doomed");
            commitDuringADrop(server, session);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
    }

    /** DROP DATABASE waits for a checkpoint after it has marked the database, so a stopped checkpointer holds it there. */
    private void commitDuringADrop(PostgresServer server, Connection session) throws Exception {
        String checkpointer =
                Cluster.text(session, "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'");
        try (Connection dropping = server.connect()) {
            signal("-STOP", checkpointer);
            FutureTask<Boolean> drop = new FutureTask<>(() -> {
                Cluster.execute(dropping, "DROP DATABASE slow");
                return true;
            });
            try {
                new Thread(drop).start();
                Cluster.await(
                        session, "SELECT datconnlimit = -2 FROM pg_database WHERE datname = 'slow'", "it is invalid");
                Cluster.execute(session, "SELECT pg_switch_wal()");
                Cluster.execute(session, "CREATE TABLE meanwhile ()");
                duringTheDrop = Cluster.text(session, "SELECT clock_timestamp()");
            } finally {
                signal("-CONT", checkpointer);
            }
            drop.get();
        }
    }

    private static void signal(String signal, String process) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill " + signal + " " + process)
                        .start()
                        .waitFor())
                .isZero();
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void timeJustBeforeDropDatabase_hasTheWholeDatabase() throws SQLException {
        PostgresServer copy = promoted("before", "--time", beforeTheDrop);

        assertThat(origin(copy, "doomed")).isEqualTo("doomed");
        cluster.destroy(copy);
    }

    @Test
    void transactionOfTheDrop_excluded_stopsBeforeTheStatement() {
        assertThat(dryRun("--xid", xidOfTheDrop, "--exclusive").said())
                .contains("recovery stops before that", "recovery_target_lsn = '0/")
                .doesNotContain("recovery_target_xid = '" + xidOfTheDrop);
    }

    @Test
    void targetAfterACommitDuringDropDatabase_isRefused_unlessTheUserInsists() {
        Programs.Outcome refused = dryRun("--time", duringTheDrop);

        assertThat(refused.exit()).as(refused.said()).isEqualTo(8);
        assertThat(refused.said()).contains("the drop of a database", "--exclusive", "--allow-invalid-database");
        assertThat(dryRun("--time", duringTheDrop, "--allow-invalid-database").exit())
                .isZero();
    }

    @Test
    void database_isTheOneOfThatNameAtTheTarget_andOnlyTheLoginToAnotherOneFails() throws SQLException {
        PostgresServer copy = promoted("some", "--database", "shop", "--database", "young");

        try (Connection bystander = copy.connect()) {
            assertThatThrownBy(() -> origin(copy, "retired")).hasMessageContaining("FATAL");
            assertThat(origin(copy, "shop")).isEqualTo("staging");
            assertThat(origin(copy, "young")).isEqualTo("pattern");
            Cluster.execute(bystander, "DROP DATABASE retired");
        }
        cluster.destroy(copy);
    }

    @Test
    void nameThatNoDatabaseHasAtTheTarget_isRefused() {
        assertThat(dryRun("--database", "doomed").exit()).isEqualTo(2);
        assertThat(dryRun("--database", "young", "--time", beforeRenaming).exit())
                .isEqualTo(2);
    }

    private Programs.Outcome dryRun(String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--dry-run", "--to", cluster.directory().resolve("log/none").toString()));
        words.addAll(List.of(options));
        return cluster.product().run("restore", words.toArray(String[]::new));
    }

    private PostgresServer promoted(String directory, String... options) throws SQLException {
        PostgresServer copy = cluster.restore(directory, options);
        copy.start();
        try (Connection session = copy.connect()) {
            Cluster.awaitPromotion(session);
        }
        return copy;
    }

    private static String origin(PostgresServer server, String database) throws SQLException {
        try (Connection session = connect(server, database)) {
            return Cluster.text(session, "SELECT origin FROM t");
        }
    }

    private static Connection connect(PostgresServer server, String database) throws SQLException {
        return SingleDatabasesTest.connect(server, database);
    }
}
