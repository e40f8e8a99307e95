package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Fault;
import io.tidemark.it.s3.proxy.FaultPlan;
import io.tidemark.it.s3.proxy.HttpHead;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** S3 begins its answer to CompleteMultipartUpload with status 200, fails, and sends an empty body. The object must be stored again. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class EmptyCompletionTest {
    /** These 8 MB cannot be compressed, so their segment and their pack have two parts. */
    private static final String NOISE = """
            CREATE TABLE noise AS SELECT string_agg(sha512(i::text::bytea), '') AS bytes
            FROM generate_series(1, 128000) AS i GROUP BY i / 16""";

    private final ChaosProxy relay;
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(200);
    private final FaultPlan twice = new FaultPlan(1, 2, 1, Fault.EMPTY_200);

    EmptyCompletionTest(TestEnvironment environment, S3Servers servers) {
        S3Server store = servers.s3proxy().http();
        relay = new ChaosProxy(store.endpoint());
        cluster = Cluster.of(environment).withOwnProcesses().inBucket("local", store, relay.endpoint());
        cluster.inPlace("local", cluster.bucket("local").replace("prefix:", "part-size: 5MiB, prefix:"));
    }

    @AfterEach
    void close() {
        try (relay) {
            cluster.close();
        }
    }

    @Test
    void archivePush_throughTheDaemon_storesTheSegmentAgain() throws SQLException {
        PostgresServer server = started("");
        Cluster.await(server, this::hasDaemon, "a daemon listens");

        archiveNoise(server);

        requireAllRows();
    }

    @Test
    void archivePush_withoutADaemon_storesTheSegmentAgain() throws SQLException {
        archiveNoise(started(" --set daemon.start=never"));

        assertThat(hasDaemon()).isFalse();
        requireAllRows();
    }

    @Test
    void fullBackup_storesThePackAgain() throws SQLException {
        PostgresServer server = started("");
        try (Connection session = server.connect()) {
            Cluster.execute(session, NOISE);
            ledger.write(session, 3);
            Cluster.archiveEverything(session);
        }
        relay.setFaults(
                twice, request -> request.completesUpload() && request.path().contains("/pack/"));

        String label = Cluster.label(cluster.backup(server, "--full"));

        requireAllRows("--backup", label);
    }

    /** @param options for archive-push */
    private PostgresServer started(String options) throws SQLException {
        cluster.initRepositories();
        PostgresServer server = cluster.newServer(
                Map.of("archive_command", cluster.product().archiveCommand() + options), "--wal-segsize=16");
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 3);
            Cluster.archiveEverything(session);
        }
        return server;
    }

    private void archiveNoise(PostgresServer server) throws SQLException {
        cluster.backup(server);
        relay.setFaults(twice, HttpHead::completesUpload);
        try (Connection session = server.connect()) {
            Cluster.execute(session, NOISE);
            ledger.write(session, 3);
            Cluster.archiveEverything(session);
        }
    }

    private void requireAllRows(String... target) throws SQLException {
        assertThat(cluster.recovered("restored", target))
                .isEqualTo(ledger.last().state());
        assertThat(twice.left()).isZero();
    }

    private boolean hasDaemon() {
        return Files.exists(cluster.directory().resolve("state/daemon.socket"));
    }
}
