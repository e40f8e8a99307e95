package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** A running cluster with links to a tablespace and to a pg_wal in other directories. */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TablespacesTest {
    private static final long SEED = 17_010;

    private final Cluster cluster;
    private final Ledger ledger = new Ledger(SEED);
    private final Path tablespace;
    private final Path wal;
    private String online = "";
    private String stopped = "";

    TablespacesTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
        tablespace = cluster.newDirectory("fast disk, 100%");
        wal = cluster.newDirectory("wal");
    }

    @BeforeAll
    void load() throws Exception {
        System.out.println("seed " + SEED);
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(Map.of(), "--waldir=" + wal, "--wal-segsize=1");
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE TABLESPACE fast LOCATION '" + tablespace + "'");
            ledger.create(session);
            Cluster.execute(session, "ALTER TABLE account SET TABLESPACE fast");
            Cluster.execute(session, PgTde.UNENFORCED + "ALTER INDEX account_pkey SET TABLESPACE fast");
            ledger.write(session, 60);
        }
        online = Cluster.label(cluster.backup(server));
        try (Connection session = server.connect()) {
            ledger.write(session, 60);
            Cluster.archiveEverything(session);
        }
        server.stop();
        stopped = Cluster.label(cluster.backup());
    }

    @AfterAll
    void cleanUp() {
        cluster.close();
    }

    /** The replication protocol does not say that pg_wal is a link, so the restore makes a directory. */
    @Test
    void restoreOfAnOnlineBackup_usesTheTablespaceMap() throws Exception {
        Path otherTablespace = cluster.newDirectory("another disk");

        PostgresServer restored =
                comesBack(otherTablespace, "--backup", online, "--tablespace-map", tablespace + "=" + otherTablespace);

        assertThat(restored.dataDirectory().resolve("pg_wal").toRealPath())
                .isEqualTo(restored.dataDirectory().toRealPath().resolve("pg_wal"));
        cluster.destroy(restored);
    }

    @Test
    void restoreOfAStoppedDirectory_usesTheTablespaceMap() throws Exception {
        Path otherTablespace = cluster.newDirectory("other disk");
        Path otherWal = cluster.newDirectory("other wal");

        PostgresServer restored = comesBack(
                otherTablespace,
                "--backup",
                stopped,
                "--tablespace-map",
                tablespace + "=" + otherTablespace,
                "--tablespace-map",
                wal + "=" + otherWal);

        assertThat(restored.dataDirectory().resolve("pg_wal").toRealPath()).isEqualTo(otherWal);
        cluster.destroy(restored);
    }

    private PostgresServer comesBack(Path otherTablespace, String... arguments) throws Exception {
        long before = ScratchDirectory.sizeBytes(tablespace);
        PostgresServer restored = cluster.restore("restored", arguments);
        restored.start();

        try (Connection session = restored.connect()) {
            Cluster.awaitPromotion(session);
            IntegrityCheck.check(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            assertThat(Cluster.text(
                            session, "SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname = 'fast'"))
                    .isEqualTo(otherTablespace.toString());
        }
        assertThat(ScratchDirectory.sizeBytes(tablespace))
                .as("the origin's tablespace")
                .isEqualTo(before);
        return restored;
    }

    @Test
    void restoreOverTheOriginsTablespace_isRefused() {
        assertThat(cluster.startRestore("refused", "--latest")
                        .outcome(java.time.Duration.ofMinutes(1))
                        .exit())
                .isEqualTo(8);
        assertThat(Files.exists(cluster.directory().resolve("refused/PG_VERSION")))
                .isFalse();
    }
}
