package io.tidemark.it.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.LongArchive;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Failovers in which only the synchronous receiver has the last commits. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class StreamedFailoverTest {
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(70_001);
    private PostgresServer primary;

    StreamedFailoverTest(TestEnvironment environment) {
        cluster = Cluster.of(environment);
    }

    @AfterEach
    void cleanUp() {
        cluster.close();
    }

    @Test
    void standbyThatWasCutOff_streamsAndArchivesAgain_andIsPromotedWithAllCommits() throws Exception {
        begin();
        Standby standby = Standby.of(cluster, primary, "standby", "");
        standby.set("archive_mode", "always");
        standby.server().stop();
        standby.server().start();
        standby.cutOff();
        write();
        standby.runPromote("--prepare-only");
        standby.follow(primary);
        standby.await(
                "SELECT count(*) = 0 FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'", "its archiver goes on");
        try (Connection session = primary.connect()) {
            Cluster.archiveEverything(session);
        }
        write();
        standby.follow(primary);

        standby.cutOff();
        standby.awaitSleep();
        write();
        primary.stopAtOnce();

        assertThat(standby.promoted()).isEqualTo(ledger.last().state());

        requireArchiving(standby);
        assertThat(cluster.directory().resolve("log/standby.log"))
                .content()
                .contains("TM-ARC-055")
                .doesNotContain("archive command failed");
    }

    @Test
    void standbyThatGotPastTheFork_rejoins_andItsCommitsAreKeptAndCounted(S3Servers servers) throws Exception {
        cluster.inBucket("local", servers.minio());
        begin();
        Standby blind = Standby.of(cluster, primary, "blind", "--standby");
        Standby ahead = Standby.of(cluster, primary, "ahead", "--standby");
        Ledger.State atFork = ledger.last().state();
        try (ChaosProxy away = new ChaosProxy(servers.minio().endpoint())) {
            away.delay(Duration.ofHours(1));
            blind.fetchWith("--standby --set repository.local.s3.endpoint=" + away.endpoint());
            blind.cutOff();
            ahead.cutOff();
            write();
            primary.stopAtOnce();
            ahead.runPromote("--prepare-only");
            ahead.set("wal_retrieve_retry_interval", "1s");
            ahead.await(
                    "SELECT count(*) = %d FROM journal".formatted(ledger.last().number()),
                    "it has the streamed commits");
            assertThat(blind.promoted()).isEqualTo(atFork);
        }
        try (Connection session = blind.server().connect()) {
            Cluster.archiveEverything(session);
        }

        ahead.server().stop();
        cluster.giveDirectory();
        cluster.restore("ahead", "--delta", "--standby", "--primary", cluster.connection(blind.server()));
        ahead.server().start();
        ahead.follow(blind.server());
        try (Connection session = ahead.server().connect()) {
            assertThat(Ledger.read(session)).isEqualTo(atFork);
        }
        assertThat(cluster.directory().resolve("ahead.wal")).isDirectoryRecursivelyContaining("glob:**/00000001*");
        assertThat(cluster.product().run("check", "--verbose").said()).contains("10 later commits of timeline 1");
    }

    @Test
    void sixWeeksOfWalInASlowBucket_doNotHoldUpThePromotion(S3Servers servers) throws Exception {
        try (ChaosProxy relay = new ChaosProxy(servers.minio().endpoint())) {
            cluster.inBucket("local", servers.minio(), relay.endpoint());
            cluster.initRepositories();
            primary = cluster.newServer(Map.of(), "--wal-segsize=16");
            WalSegmentSize size = new WalSegmentSize(16 << 20);
            WalSegmentName first = WalSegmentName.parse("00000001000000F000000001");
            String reset = cluster.clients().resolve("pg_resetwal").toString();
            assertThat(cluster.programs()
                            .run(
                                    List.of(
                                            reset,
                                            "-l",
                                            first.toString(),
                                            primary.dataDirectory().toString()),
                                    cluster.directory(),
                                    Duration.ofMinutes(1))
                            .exit())
                    .isZero();
            primary.start();
            SystemIdentifier system;
            try (Connection session = primary.connect()) {
                ledger.create(session);
                system = new SystemIdentifier(
                        Long.parseLong(Cluster.text(session, "SELECT system_identifier FROM pg_control_system()")));
            }
            cluster.backup(primary);
            WalReceiver.startSynchronous(cluster, primary);
            Standby standby = Standby.of(cluster, primary, "standby", "");
            standby.cutOff();
            LongArchive archive = new LongArchive(
                    "it/prod/" + ObjectNames.walPrefix(system),
                    Stream.iterate(first.previous(size), segment -> segment.previous(size))
                            .limit(61_440 - 1)
                            .map(segment -> "it/prod/" + ObjectNames.segment(system, segment))
                            .toList());
            write();
            primary.stopAtOnce();
            cluster.killProcesses(List.of("receive"));
            relay.setGate(archive);

            standby.runPromote();

            assertThat(standby.afterPromotion()).isEqualTo(ledger.last().state());
            assertThat(archive.listed()).isBetween(1, 20_000);
        }
    }

    private void begin() throws SQLException {
        cluster.initRepositories();
        primary = cluster.newServerWith(ledger);
        WalReceiver.startSynchronous(cluster, primary);
        write();
    }

    private void write() throws SQLException {
        try (Connection session = primary.connect()) {
            ledger.write(session, 10);
        }
    }

    /** A checkpoint offers the archiver every old file that it finds in pg_wal. */
    private void requireArchiving(Standby promoted) throws SQLException, IOException {
        try (Connection session = promoted.server().connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
            Cluster.execute(session, "CHECKPOINT");
        }
        promoted.await(
                "SELECT count(*) = 0 FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'",
                "nothing waits for the archiver");
        assertThat(cluster.irregularSegments()).isEmpty();
        assertThat(cluster.recovered("copy", "--latest"))
                .isEqualTo(ledger.last().state());
    }
}
