package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.restore.Hazards;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Under real Patroni, no promotion waits for the archive. One that did would make a second primary when the repository comes back. */
@ExtendWith(TestEnvironment.Provided.class)
final class PatroniPromotionTest {
    private final Ledger ledger = new Ledger(90);
    private Cluster cluster;
    private PatroniNodes nodes;

    @Test
    void promotion_isRefusedBeforeTheServerHearsOfIt_orIsCarriedOutAtOnce(TestEnvironment environment)
            throws Exception {
        try (Cluster made = Cluster.of(environment).withoutPgTde();
                PatroniNodes started = new PatroniNodes(made)) {
            cluster = made;
            nodes = started;
            cluster.initRepositories();
            nodes.start("db1", "bootstrap: {dcs: {maximum_lag_on_failover: 1000000000}}");
            nodes.awaitRole("db1", "primary");
            try (Connection session = nodes.connect("db1")) {
                ledger.create(session);
                ledger.write(session, 3);
            }
            cluster.run(
                    "backup",
                    "--checkpoint=fast",
                    "--set=cluster.prod.connection=" + nodes.connection("db1"),
                    "--set=cluster.prod.data-directory=" + nodes.data("db1"));
            nodes.start("db2", scripts("true"));
            awaitRows();

            archivedCommitCannotBeRead();
            repositoryFailsAfterTheScript();
        }
    }

    @Test
    void replicaThatSortsInAnotherWay_takesNoWrite_untilItsDaemonHasCorrectedIt(TestEnvironment environment)
            throws Exception {
        try (Cluster made = Cluster.of(environment).withoutPgTde();
                PatroniNodes started = new PatroniNodes(made)) {
            cluster = made;
            nodes = started;
            cluster.initRepositories();
            nodes.start("db1");
            nodes.awaitRole("db1", "primary");
            try (Connection session = nodes.connect("db1")) {
                Hazards.sortInAnotherOrder(session, cluster.major());
                ledger.create(session);
                ledger.write(session, 3);
            }
            nodes.start("db2");
            awaitRows();
            cluster.killDaemons();
            Programs.Running daemon = cluster.start(
                    "daemon",
                    "--set=daemon.metrics=off",
                    "--set=cluster.prod.connection=" + nodes.connection("db2"),
                    "--set=cluster.prod.data-directory=" + nodes.data("db2"));

            Hazards.besideWriter(() -> nodes.connect("db2"), List.of(Hazards.INSERT_AGAIN), () -> {
                nodes.control("", "switchover", "--candidate", "db2", "--force");
                nodes.await(
                        "db2",
                        "the daemon has opened db2",
                        () -> daemon.errors().contains("TM-DMN-012"));
                return daemon;
            });

            nodes.awaitRole("db2", "primary");
            try (Connection session = nodes.connect("db2")) {
                ledger.write(session, 3);
                Hazards.requireRightOrder(session);
            }
            nodes.awaitRole("db1", "replica");
            daemon.killNow();
        }
    }

    /** Neither command has {@code --standby}, so each would wait for as long as a commit may be at stake. */
    private String scripts(String afterwards) {
        return """
                postgresql:
                  recovery_conf: {restore_command: '/usr/bin/tidemark archive-get --set cluster.prod.connection=user=postgres %%f "%%p"'}
                  pre_promote: sh -c '/usr/bin/tidemark promote --timeout 3s --prepare-only && %s'
                """.formatted(afterwards);
    }

    private void archivedCommitCannotBeRead() throws Exception {
        try (Connection session = nodes.connect("db1")) {
            Signals.send("STOP", Long.parseLong(Cluster.text(session, "SELECT pid FROM pg_stat_replication")));
            Cluster.execute(session, "SET synchronous_commit = local");
            ledger.write(session, 3);
            Cluster.archiveEverything(session);
        }
        Path segment = cluster.lastSegment("local");
        cluster.killDaemons();
        Files.setPosixFilePermissions(segment, Set.of());
        nodes.kill("db1");

        nodes.await("db2", "the script has refused", () -> nodes.log("db2").contains("exited with 8"));
        nodes.reload("db2", scripts("true"), "tags: {nofailover: true}");
        nodes.start("db1", "postgresql: {pre_promote: '/usr/bin/tidemark promote --standby --prepare-only'}");
        nodes.awaitRole("db1", "primary");
        Files.setPosixFilePermissions(segment, PosixFilePermissions.fromString("rw-------"));
        try (Connection session = nodes.connect("db1")) {
            Cluster.awaitPromotion(session);
            ledger.write(session, 3);
        }

        awaitRows();
        assertThat(nodes.log("db2")).contains("could lose commits").doesNotContain("received promote request");
    }

    private void repositoryFailsAfterTheScript() throws Exception {
        nodes.reload("db2", scripts("chmod 0 " + cluster.repository("local")));
        nodes.kill("db1");
        try {
            nodes.awaitRole("db2", "primary");
            try (Connection session = nodes.connect("db2")) {
                Cluster.awaitPromotion(session);
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            }
            assertThat(Files.getPosixFilePermissions(cluster.repository("local")))
                    .isEmpty();
        } finally {
            Files.setPosixFilePermissions(cluster.repository("local"), PosixFilePermissions.fromString("rwx------"));
        }
    }

    private void awaitRows() throws SQLException {
        nodes.awaitRole("db2", "replica");
        try (Connection session = nodes.connect("db2")) {
            Cluster.await(
                    session,
                    "SELECT count(*) = 1 FROM pg_stat_wal_receiver WHERE status = 'streaming' AND pg_last_wal_replay_lsn() >= '"
                            + ledger.last().flushed() + "'",
                    "db2 streams, and has the last commit");
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }
}
