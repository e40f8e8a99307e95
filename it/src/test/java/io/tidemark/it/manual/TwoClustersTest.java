package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.MajorUpgrade;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Two clusters are set up as docs/start/setup.md says, and one service backs up both into MinIO. One fails over and is upgraded as
 * docs/operate/upgrades.md says. Then the host is lost, and the sheets of the first day bring both back.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class TwoClustersTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final Cluster host;
    private final Path etc;
    private final Path recoveryKey;
    private final Site first;
    private final Site second;
    private final S3Server minio;

    private static final class Site {
        final String name;
        final Cluster cluster;
        final Ledger ledger;
        PostgresServer server;
        String sheet = "";

        Site(String name, Cluster cluster, long seed) {
            this.name = name;
            this.cluster = cluster;
            this.ledger = new Ledger(seed);
            this.server = cluster.newServer(Map.of("fsync", "on", "archive_command", ""), "--wal-segsize=1");
        }

        void write() throws SQLException {
            try (Connection session = server.connect()) {
                ledger.write(session, 5);
                Cluster.archiveEverything(session);
            }
        }
    }

    TwoClustersTest(TestEnvironment environment, S3Servers servers) {
        minio = servers.minio();
        host = Cluster.of(environment);
        etc = host.newDirectory("etc");
        recoveryKey = host.directory().resolve("safe/recovery.key");
        first = new Site("main", host, 53_001);
        second = new Site("sales", Cluster.of(environment).withDaemonOf(host), 53_002);
    }

    @AfterEach
    void cleanUp() {
        first.server.close();
        second.cluster.close();
        product().run("daemon", "stop");
        host.close();
    }

    @Test
    void afterAFailoverAndAnUpgrade_theSheetsOfTheFirstDay_bringBothBack() throws Exception {
        start(first);
        first.sheet = setup(
                0,
                first,
                "--repository=s3://" + minio.newBucket() + "/all",
                "--endpoint=" + minio.endpoint(),
                "--recovery-key=" + recoveryKey,
                "--set=daemon.metrics=off",
                "--set=cluster.main.backup.schedule=* * * * *",
                "--set=backup.checkpoint=fast");
        Programs.Running service = host.watch(product().start("daemon"));
        start(second);
        addTheSecond();
        for (Site site : List.of(first, second)) {
            site.write();
            for (int looks = 0; !hasScheduledBackup(site); looks++) {
                assertThat(looks)
                        .as("looks for a scheduled backup of " + site.name)
                        .isLessThan(100);
                LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
            }
        }
        assertThat(run(0, "check")).as("without --cluster").contains("main: ");
        checkSeesThroughAFileOfItsOwn();
        edit("* * * * *", "0 0 1 1 *");

        failOver();
        upgrade();
        first.write();
        second.write();

        assertThat(run(0, "daemon", "status"))
                .contains("as a service", "0 left to the command")
                .containsPattern("calls +[1-9]");
        host.destroy(first.server);
        second.cluster.destroy(second.server);
        service.killNow();
        ScratchDirectory.delete(etc);
        restoreBySheet(first);
        restoreBySheet(second);
    }

    private void addTheSecond() throws IOException {
        String before = Files.readString(product().configuration());
        assertThat(setup(8, second)).contains("--cluster NAME");
        assertThat(setup(8, second, "--new-system")).contains("still runs");
        assertThat(setup(8, first, "--cluster=sales")).contains("is cluster main");
        assertThat(product().configuration()).hasContent(before);

        second.sheet = setup(0, second, "--cluster=sales", "--set=cluster.sales.backup.schedule=* * * * *");

        assertThat(second.sheet)
                .containsPattern("tidemark rehearse .*--cluster sales")
                .doesNotContain("systemctl enable", "tidemark daemon    #");
        assertThat(Files.readAllLines(product().configuration()))
                .containsSubsequence(before.lines().toList());
    }

    /** The first backup was that of setup. */
    private boolean hasScheduledBackup(Site site) {
        return Pattern.compile("[0-9]{8}T[0-9]{6}Z-[0-9a-f]{6}")
                        .matcher(run(0, "info", "--cluster=" + site.name))
                        .results()
                        .map(found -> found.group())
                        .distinct()
                        .count()
                > 1;
    }

    /** The service has a cluster with the same name, but that is another server. */
    private void checkSeesThroughAFileOfItsOwn() throws IOException {
        String own = Files.readString(product().configuration())
                .replace("  main:", "  other:")
                .replace("  sales:", "  main:");
        assertThat(host.productWith("own.yaml", own).run("check", "--dry-run").said())
                .containsPattern(
                        "FAIL +schedule .*the service reads " + product().configuration())
                .doesNotContain("systemctl enable", "tidemark daemon    #");
    }

    private void failOver() throws Exception {
        PostgresServer old = second.server;
        Path data = second.cluster.newDirectory("standby");
        run(
                0,
                "restore",
                "--cluster=sales",
                "--to=" + data,
                "--standby",
                "--primary=" + second.cluster.connection(old));
        PostgresServer standby = second.cluster.serverOn("standby");
        standby.start();
        second.write();
        try (Connection primary = old.connect();
                Connection session = standby.connect()) {
            Cluster.await(
                    session,
                    "SELECT pg_last_wal_replay_lsn() >= '" + Cluster.text(primary, "SELECT pg_current_wal_flush_lsn()")
                            + "'",
                    "the standby has everything");
            second.cluster.destroy(old);
            Cluster.promote(session);
        }
        second.server = standby;
        edit(old.dataDirectory().toString(), data.toString());
        edit("port=" + old.port(), "port=" + standby.port());
        second.write();
    }

    private void upgrade() throws Exception {
        second.server = MajorUpgrade.into(second.cluster, second.server, MajorUpgrade.NEWEST, "upgraded")
                .server();
        // pg_upgrade itself copies no settings.
        Files.writeString(second.server.dataDirectory().resolve("postgresql.auto.conf"), "");
        second.server.start();

        assertThat(setup(8, second, "--cluster=sales")).contains("--new-system");
        assertThat(run(2, "info", "--cluster=sales", "latest"))
                .contains("`tidemark info --config " + product().configuration() + " --cluster sales` lists them");
        assertThat(setup(0, second, "--cluster=sales", "--new-system")).containsPattern("(?m)^backup ");
        run(0, "check", "--cluster=sales");
    }

    private void restoreBySheet(Site site) throws Exception {
        Matcher lines = Pattern.compile("(?m)^  export .*\n  tidemark restore (.*\\\\\n)+.*")
                .matcher(site.sheet);
        assertThat(lines.find()).as(site.sheet).isTrue();
        int port = ChildServer.freePort();
        String script = lines.group()
                        .replace("=ID", "=" + minio.owner().accessKey())
                        .replace("=SECRET", "=" + minio.owner().secretKey())
                        .replace("/PATH/DATA", site.cluster.newDirectory("new").toString())
                        .replace("/PATH/recovery.key", recoveryKey.toString())
                + " --port " + port;
        Programs.Outcome restored = host.programs()
                .with(Map.of(
                        "PATH",
                        product().launcher().getParent() + ":" + site.cluster.postgres(site.cluster.major())
                                + "/bin:/usr/bin:/bin",
                        "TIDEMARK_KEYS__MEMORY",
                        site.cluster.newDirectory("new-state").toString(),
                        "TIDEMARK_DAEMON__START",
                        "never"))
                .run(List.of("sh", "-ec", script), host.directory(), LIMIT);
        site.cluster.serverOn("new");
        assertThat(restored.exit()).as(restored.said()).isZero();
        try (Connection session = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
            assertThat(Ledger.read(session))
                    .as(site.name)
                    .isEqualTo(site.ledger.last().state());
        }
    }

    private static void start(Site site) throws SQLException {
        site.server.start();
        try (Connection session = site.server.connect()) {
            site.ledger.create(session);
        }
    }

    private void edit(String old, String text) throws IOException {
        Path file = product().configuration();
        SmallFile.replace(file, Files.readString(file).replace(old, text).getBytes(StandardCharsets.UTF_8));
    }

    private String setup(int exit, Site site, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--yes",
                "--data-directory=" + site.server.dataDirectory(),
                "--connection=" + site.cluster.connection(site.server),
                "--set=keys.memory=" + host.directory().resolve("state")));
        words.addAll(List.of(options));
        String said = run(exit, "setup", words.toArray(String[]::new));
        System.out.println(said);
        return said;
    }

    private String run(int exit, String verb, String... options) {
        Programs.Outcome outcome = product().run(verb, options);
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        return outcome.said();
    }

    private Product product() {
        return host.product()
                .with(host.programs()
                        .with(Map.of(
                                "AWS_ACCESS_KEY_ID",
                                minio.owner().accessKey(),
                                "AWS_SECRET_ACCESS_KEY",
                                minio.owner().secretKey())))
                .withConfiguration(etc.resolve("tidemark.yaml"));
    }
}
