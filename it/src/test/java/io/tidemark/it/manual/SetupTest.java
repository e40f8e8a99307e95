package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PlaintextSearch;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.sinks.testing.sftp.OpenSsh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Follows docs/start/setup.md from a running server that does not archive, and then the recovery sheet. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class SetupTest {
    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Path etc;
    private final Path safe;
    private final PostgresServer server;
    private final Ledger ledger = new Ledger(40_001);
    private Map<String, String> credentials = Map.of();

    SetupTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.of(environment);
        etc = cluster.newDirectory("etc");
        safe = cluster.directory().resolve("safe");
        server = cluster.newServer(Map.of(
                "fsync",
                "on",
                "archive_mode",
                "off",
                "archive_command",
                "",
                "unix_socket_directories",
                cluster.newDirectory("run").toString()));
    }

    @AfterEach
    void cleanUp() {
        tidemark("daemon", "stop");
        cluster.close();
    }

    @Test
    void directory_getsItsFirstBackup_andMistakesChangeNothing() throws Exception {
        String repository = cluster.newDirectory("backups").resolve("tidemark").toString();
        start();

        assertRefused(setup("--repository", repository), 2, "asks first");
        assertRefused(setup("--repository", "/usr/backups", "--yes"), 2, "sudo install -d");
        assertRefused(setup("--repository", "ftp://host/backups", "--yes"), 2, "s3://BUCKET/PREFIX");
        alter("SET archive_command = 'pgbackrest archive-push %p'");
        assertRefused(setup("--repository", repository, "--yes"), 8, "another archiver");
        alter("RESET archive_command");

        String sheet = setUpInTwoRuns("--repository", repository);

        byte[] key = Files.readAllBytes(etc.resolve("box.key"));
        Files.move(safe.resolve("recovery.key"), safe.resolve("moved.key"));
        Programs.Outcome again =
                setup("--repository", repository, "--yes", "--set", "keys.tde.kmip.ciphers.0=TLS_AES_128_GCM_SHA256");
        assertThat(again.exit()).as(again.said()).isZero();
        assertThat(etc.resolve("tidemark.yaml")).content().contains("ciphers: [ TLS_AES_128_GCM_SHA256 ]");
        assertThat(again.output()).doesNotContain("still on this host").doesNotContainPattern("(?m)^backup ");
        assertThat(etc.resolve("box.key")).hasBinaryContent(key);
        assertThat(setup("--repository", repository + "-other").exit()).isEqualTo(8);
        Programs.Outcome rehearsal =
                tidemark("rehearse", "--pg-bin", programs().toString(), "--set", "cluster.main.rehearse.amcheck=off");
        assertThat(rehearsal.exit()).as(rehearsal.said()).isZero();
        restoreBy(sheet, safe.resolve("moved.key"));
    }

    @Test
    void privateRecoveryKey_needsAPlace_unlessItWasMadeElsewhere() throws Exception {
        Path backups = cluster.newDirectory("backups");
        String repository = "--repository=" + backups;
        start();

        assertRefused(setup(repository, "--yes"), 2, "--recovery-public-key");
        assertRefused(setup(repository, "--yes", "--recovery-key=" + backups), 2, "in the repository");
        assertRefused(setup(repository, "--yes", "--recovery-key=" + server.dataDirectory()), 2, "data directory");
        tidemark("keys", "recovery-key", "--out=" + safe.resolve("made.key"));
        assertRefused(
                setup(repository, "--yes", "--recovery-public-key=" + safe.resolve("made.key")),
                2,
                "holds a private key");

        Programs.Outcome done = setup(repository, "--yes", "--recovery-public-key=" + safe.resolve("made.key.pub"));

        assertThat(done.exit()).as(done.said()).isZero();
        assertThat(etc.resolve("recovery.key.pub")).hasSameTextualContentAs(safe.resolve("made.key.pub"));
        assertThat(PlaintextSearch.in(etc, Pattern.compile("PRIVATE KEY"))).isEmpty();
    }

    @Test
    void logDirectory_isLeftOutOfTheBackups_asThePlanSays() throws Exception {
        Files.writeString(
                server.dataDirectory().resolve("postgresql.auto.conf"),
                "logging_collector = on\nlog_directory = 'pg_log'\n",
                StandardOpenOption.APPEND);
        start();

        String plan =
                setUpInTwoRuns("--repository", cluster.newDirectory("backups").toString());

        assertThat(plan).containsPattern("not backed up +pg_log");
        Path copy = cluster.newDirectory("copy");
        assertThat(tidemark("restore", "--to", copy.toString()).exit()).isZero();
        assertThat(copy.resolve("pg_log")).isEmptyDirectory();
    }

    /** As after a take-over, the archiver is in an attempt with the old command. It fails while setup waits. */
    @Test
    void attemptOfTheArchiver_fromBeforeTheRepair_doesNotFailSetup() throws Exception {
        start();
        setUpInTwoRuns("--repository", cluster.newDirectory("backups").toString());
        Path begun = etc.resolve("begun");
        Path waits = etc.resolve("waits");
        try (Connection session = server.connect()) {
            String command = Cluster.text(session, "SHOW archive_command");
            alter("SET archive_command = 'trap \"\" HUP; touch " + begun + "; until [ -e " + waits
                    + " ]; do sleep 0.1; done; false'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            ledger.write(session, 5);
            Cluster.execute(session, "SELECT pg_switch_wal()");
            Cluster.await(server, () -> Files.exists(begun), "the old command runs");
            alter("SET archive_command = $$" + command + "$$");
            Cluster.execute(session, "SELECT pg_reload_conf()");

            CompletableFuture<Programs.Outcome> setup = CompletableFuture.supplyAsync(this::setup);
            String sleepers = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
            while (!setup.isDone() && Cluster.text(session, sleepers).equals("0")) {
                Cluster.execute(session, "SELECT pg_sleep(0.1)");
            }
            boolean hasWaited = !setup.isDone();
            Files.createFile(waits);

            assertThat(hasWaited)
                    .as("setup waits for the result of the attempt")
                    .isTrue();
            assertThat(setup.get().exit()).as(setup.get().said()).isZero();
            assertThat(Cluster.text(session, "SELECT last_archived_time > last_failed_time FROM pg_stat_archiver"))
                    .isEqualTo("t");
        }
    }

    @Test
    void bucket_getsItsFirstBackup_withTheCredentialsOfTheShell(S3Servers servers) throws Exception {
        S3Server minio = servers.minio();
        credentials = Map.of(
                "AWS_ACCESS_KEY_ID",
                minio.owner().accessKey(),
                "AWS_SECRET_ACCESS_KEY",
                minio.owner().secretKey());
        start();

        String sheet = setUpInTwoRuns(
                "--repository",
                "s3://" + minio.newBucket() + "/prod",
                "--endpoint",
                minio.endpoint().toString());

        assertThat(sheet + Files.readString(etc.resolve("tidemark.yaml")))
                .doesNotContain(minio.owner().secretKey());
        restoreBy(
                sheet.replace("=ID", "=" + minio.owner().accessKey())
                        .replace("=SECRET", "=" + minio.owner().secretKey()),
                safe.resolve("recovery.key"));
    }

    @Test
    void sftpServer_getsItsFirstBackup_withTheKeyAndTheKnownHostsOfTheUser() throws Exception {
        try (OpenSsh sftp = new OpenSsh(environment.scratch().readable(environment.nextName()))) {
            Path backups = cluster.newDirectory("backups").resolve("tidemark");
            String url = "sftp://" + cluster.user() + "@127.0.0.1:" + sftp.port() + backups;
            credentials = Map.of("HOME", cluster.newDirectory("home").toString());
            cluster.newDirectory("home/.ssh");
            start();

            assertRefused(setup("--repository", url, "--yes"), 2, "ssh-keygen -t ed25519");
            Path key = cluster.newFile("home/.ssh/id_ed25519", Files.readAllBytes(sftp.key()));
            Path knownHosts = cluster.newFile("home/.ssh/known_hosts", new byte[0]);
            Programs.Outcome unknown = setup("--repository", url, "--yes", "--recovery-key", safe.toString());
            assertThat(unknown.exit()).as(unknown.said()).isEqualTo(6);
            assertThat(unknown.said()).contains("the host's key is not in", sftp.fingerprint("host"));
            Files.write(knownHosts, Files.readAllBytes(sftp.knownHosts()));
            sftp.configure("ForceCommand internal-sftp -P hardlink");
            Programs.Outcome withoutLinks = setup("--repository", url, "--yes");
            assertThat(withoutLinks.exit()).as(withoutLinks.said()).isEqualTo(6);
            assertThat(withoutLinks.said()).contains("does not offer hardlink@openssh.com");
            assertThat(backups).doesNotExist();
            sftp.configure();

            String sheet = setUpInTwoRuns("--repository", url);

            assertThat(tidemark("check", "--verbose").said())
                    .contains("put, conditional put, get, list and delete in " + url + "/main")
                    .doesNotContain("lifecycle rule");
            Path away = Files.move(backups, backups.resolveSibling("unmounted"));
            Programs.Outcome again = tidemark("init");
            Files.move(away, backups);
            assertThat(again.exit()).as(again.said()).isEqualTo(8);
            restoreBy(
                    sheet.replace("/PATH/ssh.key", key.toString()).replace("/PATH/known_hosts", knownHosts.toString()),
                    safe.resolve("recovery.key"));
        }
    }

    /** As with Debian's packages, the server's user connects through the socket without a password. */
    private void start() throws IOException, SQLException {
        Path rules = server.dataDirectory().resolve("pg_hba.conf");
        Files.writeString(rules, "local all,replication all trust\n" + Files.readString(rules));
        server.start();
        try (Connection session = server.connect()) {
            ledger.create(session);
            ledger.write(session, 5);
        }
    }

    /** Returns what the first run has printed. */
    private String setUpInTwoRuns(String... options) throws Exception {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--recovery-key", safe.toString(), "--yes"));
        Programs.Outcome first = setup(words.toArray(String[]::new));
        assertThat(first.exit()).as(first.said()).isZero();
        assertThat(first.output())
                .contains(
                        "archive_mode = 'on'",
                        "pg_ctl restart",
                        cluster.isEncrypted() ? "with pg_tde" : "PostgreSQL 17");
        System.out.println(first.said());
        credentials = Map.of();

        List<String> restart = List.of(
                programs().resolve("pg_ctl").toString(),
                "restart",
                "-D",
                server.dataDirectory().toString(),
                "--log",
                cluster.directory().resolve("log/data.log").toString());
        assertThat(cluster.programs().run(restart, etc, Duration.ofMinutes(3)).exit())
                .isZero();
        Programs.Outcome second = setup();
        System.out.println(second.said());
        assertThat(second.exit()).as(second.said()).isZero();
        assertThat(second.output())
                .contains("the private recovery key is still on this host", "tidemark rehearse")
                .containsPattern("(?m)^backup ");
        return first.output();
    }

    /** Runs the sheet's lines with nothing of the old host: no configuration, no repository key, and no memory of keys. */
    private void restoreBy(String sheet, Path recoveryKey) throws Exception {
        try (Connection session = server.connect()) {
            ledger.write(session, 5);
            Cluster.archiveEverything(session);
        }
        cluster.destroy(server);
        ScratchDirectory.delete(etc.resolve("box.key"));
        Matcher lines = Pattern.compile("(?m)(^  export .*\n)?^  tidemark restore (.*\\\\\n)+.*")
                .matcher(sheet);
        assertThat(lines.find()).as(sheet).isTrue();
        int port = ChildServer.freePort();
        String script = lines.group()
                        .replace("/PATH/DATA", cluster.newDirectory("new").toString())
                        .replace("/PATH/recovery.key", recoveryKey.toString())
                + " --port " + port;
        String path = cluster.product().launcher().getParent() + ":" + programs() + ":/usr/bin:/bin";
        Programs.Outcome restored = cluster.programs()
                .with(Map.of(
                        "PATH",
                        path,
                        "TIDEMARK_KEYS__MEMORY",
                        cluster.newDirectory("new-state").toString(),
                        "TIDEMARK_DAEMON__START",
                        "never"))
                .run(List.of("sh", "-ec", script), etc, Duration.ofMinutes(5));
        cluster.serverOn("new");
        assertThat(restored.exit()).as(restored.said()).isZero();
        try (Connection session = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch")) {
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }

    private Path programs() {
        return (cluster.isEncrypted() ? Path.of(System.getProperty("tidemark.pg_tde")) : environment.postgres(17))
                .resolve("bin");
    }

    private void alter(String clause) throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "ALTER SYSTEM " + clause);
        }
    }

    private void assertRefused(Programs.Outcome outcome, int exit, String words) {
        assertThat(outcome.exit()).as(outcome.said()).isEqualTo(exit);
        assertThat(outcome.errors()).contains(words);
        assertThat(etc).isEmptyDirectory();
    }

    /** Other tests have servers on this host too, so this one is named. */
    private Programs.Outcome setup(String... options) {
        List<String> words = new ArrayList<>(List.of(
                "--data-directory",
                server.dataDirectory().toString(),
                "--set",
                "keys.memory=" + cluster.directory().resolve("state")));
        words.addAll(List.of(options));
        return tidemark("setup", words.toArray(String[]::new));
    }

    private Programs.Outcome tidemark(String verb, String... options) {
        Map<String, String> variables = new HashMap<>(credentials);
        variables.put("PGUSER", "postgres");
        return cluster.product()
                .with(cluster.programs().with(variables))
                .withConfiguration(etc.resolve("tidemark.yaml"))
                .run(verb, options);
    }
}
