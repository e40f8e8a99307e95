package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Targets that a restore refuses before it begins. PostgreSQL itself would fail after it has replayed all WAL, or stop at a
 * place that the user did not mean.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RefusedTargetsTest {
    private static final int REFUSED = 8;

    private final Cluster cluster;
    private String rolledBack = "";
    private String savepoint = "";
    private String whole = "";

    RefusedTargetsTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    /** Inserts rows 1 to 5. The transaction of the third one is rolled back. */
    @BeforeAll
    void load() throws SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLE entries AS SELECT 1 AS id");
            cluster.backup(server);
            insert(session, 2, "COMMIT");
            rolledBack = insert(session, 3, "ROLLBACK");
            Cluster.execute(session, "BEGIN");
            whole = Cluster.text(session, "SELECT pg_current_xact_id()");
            Cluster.execute(session, "SAVEPOINT here");
            Cluster.execute(session, "INSERT INTO entries VALUES (4)");
            savepoint = Cluster.text(session, "SELECT xmin FROM entries WHERE id = 4");
            Cluster.execute(session, "COMMIT");
            insert(session, 5, "COMMIT");
            // Each call makes a restore point of the same name.
            Cluster.archiveEverything(session);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
    }

    private static String insert(Connection session, int id, String end) throws SQLException {
        Cluster.execute(session, "BEGIN");
        Cluster.execute(session, "INSERT INTO entries VALUES (" + id + ")");
        String xid = Cluster.text(session, "SELECT pg_current_xact_id()");
        Cluster.execute(session, end);
        return xid;
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    @Test
    void targets_areRefusedBeforeTheRestoreBegins() {
        assertRefused("was rolled back", "--lsn ", "--xid", rolledBack);
        assertRefused("a part of transaction " + whole, "--xid " + whole, "--xid", savepoint);
        assertRefused("\"no such\" is not in the archived WAL", "--name 'segment ends'", "--name", "no such");
        assertRefused("\"segment ends\" was made 2 times", " or --lsn ", "--name", "segment ends");
    }

    @Test
    void postgresItself_stopsTooEarly_orFailsAtTheEndOfTheWal() throws Exception {
        PostgresServer server = cluster.restore("told", "--latest");
        tell(server, "recovery_target_action = 'pause'", "recovery_target_xid = '" + rolledBack + "'");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.await(session, "SELECT pg_get_wal_replay_pause_state() = 'paused'", "the target is reached");
            assertThat(Cluster.text(session, "SELECT string_agg(id::text, ',' ORDER BY id) FROM entries"))
                    .isEqualTo("1,2");
        }
        server.stopAtOnce();

        tell(server, "recovery_target_xid = '" + savepoint + "'");
        assertEndsWithAnError(server, "XID " + savepoint);
        tell(server, "recovery_target_xid = ''", "recovery_target_name = 'no such'");
        assertEndsWithAnError(server, "\"no such\"");
    }

    private void assertRefused(String why, String instead, String... target) {
        List<String> arguments = new ArrayList<>(List.of(
                "--dry-run", "--to", cluster.directory().resolve("never").toString()));
        arguments.addAll(List.of(target));
        Programs.Outcome outcome = cluster.product().run("restore", arguments.toArray(String[]::new));
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(REFUSED);
        assertThat(outcome.said()).contains(why, instead);
    }

    private static void tell(PostgresServer server, String... settings) throws IOException {
        Files.write(
                server.dataDirectory().resolve("postgresql.auto.conf"), List.of(settings), StandardOpenOption.APPEND);
    }

    private static void assertEndsWithAnError(PostgresServer server, String target) {
        Programs.Outcome started = server.tryStart();
        Cluster.awaitStop(server);
        String log = server.lastLog();
        assertThat(log).as(started.said()).contains("point-in-time recovery to " + target);
        assertThat(log.substring(log.lastIndexOf("point-in-time recovery to " + target)))
                .contains("recovery ended before configured recovery target was reached");
    }
}
