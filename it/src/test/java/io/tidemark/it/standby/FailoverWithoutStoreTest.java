package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Standbys with {@code archive-get --standby} are promoted while the bucket does not answer. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class FailoverWithoutStoreTest {

    private static final long SEED = 37_001;

    private final Cluster cluster;
    private final S3Server store;
    private final ChaosProxy proxy;
    private final Ledger ledger = new Ledger(SEED);

    private String connection;

    FailoverWithoutStoreTest(TestEnvironment environment, S3Servers servers) throws IOException {
        store = servers.minio();
        proxy = new ChaosProxy(store.endpoint());
        cluster = new Cluster(environment, 17, List.of("far")).inBucket("far", store);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
        proxy.close();
    }

    @Test
    void streamingStandby_isPromoted_andCheckFindsWhatItLacks_butOneWithoutTheOptionWaits() throws Exception {
        cluster.initRepositories();
        PostgresServer primary = cluster.newServerWith(ledger);
        connection = cluster.connection(primary);
        PostgresServer streaming =
                standby("streaming", "--standby ", "primary_conninfo = '" + cluster.connection(primary) + "'");
        PostgresServer twin = standby("twin", "--standby ", "primary_conninfo = '" + cluster.connection(primary) + "'");
        // This one never has the option, because a call that began before the reload would still have it.
        PostgresServer following = standby("following", "", "primary_conninfo = ''");
        new Standby(cluster, following).fetchWith("--set repository.far.s3.endpoint=" + proxy.endpoint());
        try (Connection session = primary.connect()) {
            Cluster.await(
                    session, "SELECT count(*) = 2 FROM pg_stat_replication WHERE state = 'streaming'", "both stream");
            ledger.write(session, 5);
        }
        Ledger.State streamed = ledger.last().state();
        try (Connection session = streaming.connect()) {
            Cluster.await(
                    session,
                    "SELECT count(*) = %d FROM journal".formatted(ledger.last().number()),
                    "it has the last commit");
            // From here on the standbys reach neither the store nor the primary, which goes on archiving.
            proxy.delay(Duration.ofHours(1));
            Cluster.execute(session, "ALTER SYSTEM SET primary_conninfo = ''");
            Cluster.text(session, "SELECT pg_reload_conf()");
            Cluster.await(session, "SELECT count(*) = 0 FROM pg_stat_wal_receiver", "the stream has ended");
        }
        try (Connection session = primary.connect()) {
            ledger.write(session, 3);
            Cluster.archiveEverything(session);
        }
        primary.stopAtOnce();

        long begun = System.nanoTime();
        try (Connection session = streaming.connect()) {
            Cluster.promote(session);
            System.out.println("promoted without the store in "
                    + Duration.ofNanos(System.nanoTime() - begun).toMillis() + " ms");
            assertThat(Ledger.read(session)).isEqualTo(streamed);
            assertThat(Files.readString(cluster.directory().resolve("log/streaming.log")))
                    .contains("did not answer within", "TM-ARC-052");
            Cluster.archiveEverything(session);
        }
        assertThat(cluster.product().run("check", "--verbose").said())
                .contains("later commits of timeline 1, which the promoted server has not replayed", "--timeline 1");

        takesTheSameNumber(twin);

        Standby strict = new Standby(cluster, following);
        strict.beginPromotionThatWaits();
        assertThat(following.lastLog()).doesNotContain("TM-ARC-052");
    }

    /** A second standby cannot see that timeline 2 exists. Its history file is refused, and check says so. */
    private void takesTheSameNumber(PostgresServer twin) throws SQLException {
        try (Connection session = twin.connect()) {
            Cluster.promote(session);
            assertThat(Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())"))
                    .startsWith("00000002");
            Cluster.await(
                    session,
                    "SELECT last_failed_wal = '00000002.history' FROM pg_stat_archiver",
                    "the history file is refused");
        }
        twin.stopAtOnce();
        assertThat(cluster.product().run("check", "--verbose").said()).containsPattern("(WARN|FAIL) +rivals");
    }

    /** Starts a standby whose restore_command reaches the bucket through the proxy. */
    private PostgresServer standby(String name, String option, String primary) throws IOException {
        PostgresServer standby = cluster.restore(
                name,
                "--latest",
                "--set",
                "repository.far.s3.endpoint=" + proxy.endpoint(),
                "--set",
                "cluster.prod.connection=" + connection,
                "--set",
                "daemon.start=never");
        Path settings = standby.dataDirectory().resolve("postgresql.auto.conf");
        Files.writeString(settings, Files.readString(settings).replace(" archive-get ", " archive-get " + option));
        Cluster.makeStandby(
                standby,
                primary,
                "archive_mode = on",
                "archive_command = '" + cluster.product().archiveCommand().replace("'", "''") + "'");
        standby.start();
        return standby;
    }
}
