package io.tidemark.it.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --immediate} gives the rows of the backup, also if the origin archives more WAL between the restore and the start of the copy. */
@ExtendWith(TestEnvironment.Provided.class)
final class ImmediateTest {
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(37_201);

    ImmediateTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @ParameterizedTest(name = "streamed: {0}")
    @ValueSource(booleans = {false, true})
    void backupOfAStoppedServer_getsNoWalThatArrivesAfterThePlan(boolean streamed) throws Exception {
        cluster.initRepositories();
        PostgresServer origin = cluster.newServer(Map.of(), "--wal-segsize=1");
        origin.start();
        Ledger.Commit atBackup;
        try (WalReceiver receiver = streamed ? WalReceiver.start(cluster, origin) : null;
                Connection session = origin.connect()) {
            ledger.create(session);
            atBackup = ledger.write(session, 5);
            if (receiver != null) {
                WalReceiver.awaitStored(session);
            }
            origin.stop();
        }
        cluster.backup();
        PostgresServer copy = cluster.restore("copy", "--immediate", "--action", "promote");

        origin.start();
        try (Connection session = origin.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }

        assertThat(cluster.recovered(copy)).isEqualTo(atBackup.state());
    }

    /** PostgreSQL reads far ahead in WAL that changes no pages. */
    @ParameterizedTest(name = "missing at the plan: {0}")
    @ValueSource(booleans = {false, true})
    void segmentThatIsMissingSoonAfterTheTarget_isNotAskedFor(boolean isKnown) throws Exception {
        cluster.initRepositories();
        PostgresServer origin = cluster.newServerWith(ledger);
        Ledger.Commit atBackup;
        List<Path> segments = new ArrayList<>();
        try (Connection session = origin.connect()) {
            atBackup = ledger.write(session, 5);
            cluster.backup(origin);
            while (segments.size() < 5) {
                Cluster.execute(session, "SELECT pg_logical_emit_message(true, 'test', 'no page')");
                Cluster.archiveEverything(session);
                segments.add(cluster.lastSegment("local"));
            }
        }
        if (isKnown) {
            Files.delete(segments.get(3));
        }
        PostgresServer copy = cluster.restore("copy", "--immediate");

        Files.deleteIfExists(segments.get(3));

        assertThat(cluster.recovered(copy)).isEqualTo(atBackup.state());
    }

    @Test
    void backupOfAStoppedServer_isRestoredInItsOwnPlace() throws Exception {
        cluster.initRepositories();
        PostgresServer origin = cluster.newServer(Map.of(), "--wal-segsize=1");
        origin.start();
        Ledger.Commit atBackup;
        try (Connection session = origin.connect()) {
            ledger.create(session);
            atBackup = ledger.write(session, 5);
        }
        origin.stop();
        cluster.backup();

        cluster.run("restore", "--to", origin.dataDirectory().toString(), "--delta", "--same-cluster", "--immediate");

        assertThat(cluster.recovered(origin)).isEqualTo(atBackup.state());
    }
}
