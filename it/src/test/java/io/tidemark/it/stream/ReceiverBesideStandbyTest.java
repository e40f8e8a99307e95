package io.tidemark.it.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A receiver that is not synchronous, on a server whose synchronous_standby_names includes it. */
@ExtendWith(TestEnvironment.Provided.class)
final class ReceiverBesideStandbyTest {
    private final Cluster cluster;
    private final PostgresServer primary;
    private final PostgresServer standby;
    private final Connection session;

    ReceiverBesideStandbyTest(TestEnvironment environment) throws SQLException {
        cluster = Cluster.of(environment);
        cluster.initRepositories();
        primary = cluster.newServer(Map.of());
        primary.start();
        session = primary.connect();
        Cluster.execute(session, "CREATE TABLE t (id int); CREATE ROLE weak LOGIN REPLICATION PASSWORD 'weak'");
        cluster.backup(primary);
        standby = cluster.restore(
                "standby", "--standby", "--primary", cluster.connection(primary) + " application_name=db2");
    }

    @AfterEach
    void cleanUp() throws SQLException {
        session.close();
        cluster.close();
    }

    @Test
    void receiver_yieldsWheneverTheStandbyCanTakeItsPlace_andOtherwiseConfirmsAtOnce() throws Exception {
        // A commit that waits for the interval does not return.
        try (WalReceiver receiver = WalReceiver.start(cluster, primary, "--set", "cluster.prod.receive.interval=1h")) {
            awaitStates("tidemark async");
            configure("*", "tidemark sync");
            commits();
            assertThat(check()).containsPattern("WARN +synchronous +commits wait for the receiver");

            standby.start();
            awaitStates("db2 sync, tidemark async");
            commits();
            assertThat(check()).contains("the receiver leaves commits to db2");
            commitWaitsForTheStandby();

            configure("FIRST 2 (*)", "db2 sync, tidemark sync");
            commits();
            configure("ANY 1 (*)", "db2 quorum, tidemark async");
            commitWaitsForTheStandby();
            configure("tidemark, db2", "db2 potential, tidemark sync");
            commits();
            configure("db3, *", "db2 sync, tidemark async");

            standby.stopAtOnce();
            commits();
            standby.start();
            awaitStates("db2 sync, tidemark async");
            primary.stop();
            assertThat(receiver.kill()).contains("TM-RCV-009", "TM-RCV-012");
        }
    }

    @Test
    void roleWithoutPgMonitor_yieldsToo_andOneWithoutSqlConfirmsAtOnce() throws Exception {
        Path passwords = cluster.newFile("weak", "*:*:*:weak:weak\n".getBytes(StandardCharsets.UTF_8));
        cluster.start(
                "receive",
                "--set",
                "cluster.prod.receive.interval=1h",
                "--set",
                "cluster.prod.receive.connection=" + primary.connection(passwords) + " user=weak");
        configure("*", "tidemark sync");
        commits();
        standby.start();
        awaitStates("db2 sync, tidemark async");
        commitWaitsForTheStandby();

        Cluster.execute(session, "REVOKE CONNECT ON DATABASE postgres FROM PUBLIC");
        Cluster.execute(session, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'weak'");
        awaitStates("db2 potential, tidemark sync");
        commits();
        assertThat(check()).contains("although db2 could take its place");
    }

    /** The receiver has stored a commit that the standby lacks. The commit must go on waiting, and the slot must pass it afterwards. */
    private void commitWaitsForTheStandby() throws Exception {
        long walReceiver;
        try (Connection there = standby.connect()) {
            walReceiver = Long.parseLong(Cluster.text(there, "SELECT pid FROM pg_stat_wal_receiver"));
        }
        String waits = "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
        FutureTask<String> commit;
        String after;
        Signals.send("STOP", walReceiver);
        try {
            commit = startCommit();
            Cluster.await(session, waits, "the commit waits");
            after = Cluster.text(session, "SELECT pg_switch_wal()");
            Cluster.await(
                    session,
                    "SELECT write_lsn >= '" + after + "' FROM pg_stat_replication WHERE application_name = 'tidemark'",
                    "the receiver has stored the commit");
            assertThat(Cluster.text(session, waits)).isEqualTo("t");
        } finally {
            Signals.send("CONT", walReceiver);
        }
        commit.get(1, TimeUnit.MINUTES);
        Cluster.await(
                session,
                "SELECT restart_lsn >= '" + after + "' FROM pg_replication_slots WHERE slot_name = 'tidemark'",
                "the slot has advanced");
    }

    private void commits() throws Exception {
        for (int i = 0; i < 3; i++) {
            startCommit().get(1, TimeUnit.MINUTES);
        }
    }

    private FutureTask<String> startCommit() {
        FutureTask<String> commit = new FutureTask<>(() -> {
            try (Connection writer = primary.connect()) {
                return Cluster.text(writer, "INSERT INTO t VALUES (1) RETURNING id");
            }
        });
        new Thread(commit, "commit").start();
        return commit;
    }

    private void configure(String names, String states) throws SQLException {
        Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = '" + names + "'");
        Cluster.execute(session, "SELECT pg_reload_conf()");
        awaitStates(states);
    }

    private void awaitStates(String states) throws SQLException {
        Cluster.await(
                session,
                "SELECT string_agg(application_name || ' ' || sync_state, ', ' ORDER BY application_name) = '" + states
                        + "' FROM pg_stat_replication WHERE state = 'streaming'",
                states);
    }

    private String check() {
        return cluster.product()
                .run(
                        "check",
                        "--verbose",
                        "--dry-run",
                        "--set",
                        "cluster.prod.connection=" + cluster.connection(primary))
                .said();
    }
}
