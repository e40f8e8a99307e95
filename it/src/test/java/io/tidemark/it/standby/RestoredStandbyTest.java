package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests {@code restore --standby}: a new replica, its promotion, and the old primary that rejoins it. */
@ExtendWith(TestEnvironment.Provided.class)
final class RestoredStandbyTest {
    private static final long SEED = 37_001;

    /** What the archive has of timeline 2 when the old primary rejoins. Timeline 1 goes on there after the branch point. */
    enum Archived {
        HISTORY_FILE,
        WAL_TOO
    }

    @ParameterizedTest
    @EnumSource
    void standby_streams_archivesOncePromoted_andTheOldPrimaryRejoinsWithoutItsOwnCommits(
            Archived archived, TestEnvironment environment) throws Exception {
        try (Cluster cluster = Cluster.of(environment)) {
            Ledger ledger = new Ledger(SEED);
            cluster.initRepositories();
            PostgresServer first = cluster.newServer(Map.of(), "--wal-segsize=1");
            first.start();
            try (Connection session = first.connect()) {
                ledger.create(session);
                ledger.write(session, 10);
                cluster.backup(first);
                Cluster.execute(session, "SELECT pg_create_physical_replication_slot('second', true)");
                ledger.write(session, 10);
            }

            PostgresServer second =
                    cluster.restore("second", "--standby", "--primary", cluster.connection(first), "--slot", "second");
            second.start();
            awaitRows(second, ledger);
            second.stop();
            second.start();
            try (Connection old = first.connect();
                    Connection session = second.connect()) {
                ledger.write(old, 5);
                awaitRows(second, ledger);
                assertThat(Cluster.text(old, "SELECT active FROM pg_replication_slots"))
                        .isEqualTo("t");
                Cluster.promote(session);
                // The old primary goes on for a while, and archives some of that.
                Cluster.execute(old, "CREATE TABLE split_brain AS SELECT 1 AS one");
                Cluster.archiveEverything(old);
                Cluster.execute(old, "DELETE FROM journal");
                Cluster.await(
                        session,
                        "SELECT last_archived_wal IS NOT NULL AND NOT EXISTS (SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready') FROM pg_stat_archiver",
                        "the history file is archived");
            }
            first.stopAtOnce();
            Path log = Files.writeString(cluster.newDirectory("data/log").resolve("monday.log"), "why it died");
            Files.setOwner(log, Files.getOwner(first.dataDirectory()));
            rejoin(cluster, first, second, ledger, archived);
            assertThat(log).hasContent("why it died");
        }
    }

    private static void rejoin(
            Cluster cluster, PostgresServer old, PostgresServer primary, Ledger ledger, Archived archived)
            throws SQLException {
        String[] options = {
            "--to",
            old.dataDirectory().toString(),
            "--standby",
            "--delta",
            "--verbose",
            "--set=cluster.prod.backup.exclude=log",
            "--primary",
            cluster.connection(primary)
        };
        // The WAL that only the old primary has is kept beside the directory if that is allowed, and otherwise in it.
        String kept =
                archived == Archived.WAL_TOO ? cluster.newDirectory("data.wal").toString() : "pg_wal/old-";
        try (Connection session = primary.connect()) {
            ledger.write(session, 5);
            if (archived == Archived.WAL_TOO) {
                Cluster.archiveEverything(session);
            }
            assertThat(cluster.run("restore", options).said())
                    .contains(kept, "recovery_target_timeline = 'latest'")
                    .doesNotContain("cannot be asked");
            old.start();
            ledger.write(session, 5);
        }
        awaitRows(old, ledger);
        try (Connection session = old.connect()) {
            assertThat(
                            Cluster.text(
                                    session,
                                    "SELECT pg_is_in_recovery() AND to_regclass('split_brain') IS NULL AND current_setting('primary_slot_name') = ''"))
                    .isEqualTo("t");
        }
    }

    static void awaitRows(PostgresServer standby, Ledger ledger) throws SQLException {
        try (Connection session = standby.connect()) {
            Cluster.await(
                    session,
                    "SELECT pg_last_wal_replay_lsn() >= '" + ledger.last().flushed() + "'",
                    "the standby has replayed the last commit");
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }
}
