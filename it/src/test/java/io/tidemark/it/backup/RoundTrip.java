package io.tidemark.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.ConcurrentLoad;
import io.tidemark.it.cluster.IntegrityCheck;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.sql.Connection;
import java.util.Map;

/** Archives, backs up, destroys and restores a cluster, and compares its rows with a ledger. */
final class RoundTrip {
    private static final long SEED = 17_002;

    private RoundTrip() {}

    enum BackupSource {
        ONLINE,
        STOPPED
    }

    /** @param cluster is closed at the end */
    static void run(Cluster cluster, int segmentMegabytes, BackupSource source) throws Exception {
        System.out.println("seed " + SEED);
        Ledger ledger = new Ledger(SEED);
        try (cluster) {
            cluster.initRepositories();
            PostgresServer server = cluster.newServer(Map.of(), "--wal-segsize=" + segmentMegabytes);
            server.start();
            try (Connection session = server.connect()) {
                ledger.create(session);
                ledger.write(session, 60);
            }
            backup(cluster, server, source, ledger);
            try (Connection session = server.connect()) {
                ledger.write(session, 120);
                Cluster.archiveEverything(session);
                ledger.write(session, 20);
                Cluster.archiveEverything(session);
            }
            cluster.destroy(server);

            PostgresServer restored = cluster.restore("restored", "--latest", "--action", "promote");
            restored.start();

            try (Connection session = restored.connect()) {
                Cluster.awaitPromotion(session);
                assertThat(Cluster.text(session, "SHOW wal_segment_size")).isEqualTo(segmentMegabytes + "MB");
                IntegrityCheck.check(session);
                assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            }
        }
    }

    private static void backup(Cluster cluster, PostgresServer server, BackupSource source, Ledger ledger)
            throws Exception {
        if (source == BackupSource.STOPPED) {
            server.stop();
            cluster.backup();
            server.start();
            return;
        }
        try (ConcurrentLoad load = ConcurrentLoad.on(server, ledger, SEED)) {
            cluster.backup(server);
        }
    }
}
