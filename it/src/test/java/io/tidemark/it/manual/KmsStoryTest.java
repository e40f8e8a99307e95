package io.tidemark.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.Cosmian;
import io.tidemark.it.kmip.KmsProcess;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The life of a cluster with pg_tde and a KMS. It runs the commands of docs/start/pg_tde-with-a-kms.md, recovers across a rotation, a
 * renewed certificate and a revoked key, loses host and KMS, and goes on with the recovery sheet and docs/recover/disaster-recovery.md.
 */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class KmsStoryTest {
    private static final String PAGE = "docs/start/pg_tde-with-a-kms.md";

    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final TestEnvironment environment;
    private final Cluster cluster;
    private final Ledger ledger = new Ledger(55_001);

    /** What this host has in place of the page's names. */
    private final Map<String, String> names = new LinkedHashMap<>();

    private final Map<String, String> variables = new HashMap<>();
    private final Path host;
    private final Path safe;
    private int port;

    KmsStoryTest(TestEnvironment environment) {
        this.environment = environment;
        cluster = Cluster.encrypted(environment).withKeysSetUpLater().withOwnProcesses();
        host = cluster.newDirectory("host");
        safe = cluster.directory().resolve("safe");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void onCosmian(S3Servers servers) throws Exception {
        try (Cosmian kms = Cosmian.startedIn(environment.scratch().readable(environment.nextName()))) {
            live(kms, servers.minio());
        }
    }

    @Test
    void onPyKmip_whichHasAnRsaCertificateAtFirst(S3Servers servers) throws Exception {
        Path place = environment.scratch().readable(environment.nextName());
        try (PyKmip kms = PyKmip.startedIn(
                place, PyKmip.Setup.on(place.resolve("keys.sqlite")).showing("server.crt", "server.key"))) {
            live(kms, servers.minio());
        }
    }

    @Test
    void hostAndKms_areLost_andThenTheNextHost(S3Servers servers) throws Exception {
        try (PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                LostHost lost = new LostHost(this::programs, cluster.directory(), host)) {
            PostgresServer server = newHost(kms, servers.minio());
            follow("2. Encrypt");
            lost.writeSecret();
            List<String> commands = commands("3. Set up");
            String sheet = must(commands.get(0) + lost.protection());
            commands.stream().skip(1).forEach(this::must);
            assertThat(sheet).contains("PostgreSQL " + cluster.major() + " with pg_tde, in " + server.dataDirectory());
            try (Connection session = connect()) {
                ledger.create(session);
            }
            write();
            kms.kill();

            for (String next : List.of("second", "third")) {
                cluster.destroy(server);
                cluster.killDaemons();
                must("rm -r " + host + "/*");
                variables.put("PGDATA", cluster.newDirectory(next).toString());
                server = cluster.serverOn(next);
                port = ChildServer.freePort();
                assertThat(must(LostHost.restores(sheet)
                                .get(0)
                                .replaceFirst("restore .*", "info --config /dev/null --settings \\\\")
                                .replace("/PATH/", safe + "/")))
                        .contains(
                                "PostgreSQL " + cluster.major() + " with pg_tde",
                                "cluster.main.receive.in-daemon: true");
                assertThat(ended(5, takeOver(sheet))).contains("--create-principal-key");
                must(takeOver(sheet) + LostHost.withoutKms(sheet).replace("/PATH/", host + "/"));
                lost.adopt(sheet, "$PGDATA");
                try (Connection session = connect()) {
                    assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
                }
                lost.requireProtection();
                write();
            }
        }
    }

    private void live(KmsProcess kms, S3Server minio) throws Exception {
        PostgresServer server = newHost(kms, minio);
        follow("2. Encrypt");
        String sheet = setUp(kms);
        write();
        takeScheduledBackup(server);
        follow("4. Schedule");

        follow("Rotate");
        write();
        renewCertificate(kms);
        Ledger.Commit target = write();
        write();
        String recovery = "tidemark restore --time '" + target.time() + "' --to ";
        assertThat(must(recovery + cluster.newDirectory("renewed")))
                .contains("prod-1", "prod-2")
                .doesNotContain(" 0 encrypted relations");
        assertThat(cluster.recovered(cluster.serverOn("renewed"))).isEqualTo(target.state());

        revokeFirstKey(kms);
        recoverWithoutFirstKey(kms, recovery + cluster.newDirectory("revoked"));
        assertThat(cluster.recovered(cluster.serverOn("revoked"))).isEqualTo(target.state());

        write();
        kms.kill();
        cluster.destroy(server);
        cluster.killDaemons();
        ScratchDirectory.delete(host);
        goOnWith(sheet);
    }

    /** Starts a server that knows neither pg_tde nor Tidemark, and gives its host the files of the page's first step. */
    private PostgresServer newHost(KmsProcess kms, S3Server minio) throws IOException {
        Path sockets = cluster.newDirectory("run");
        PostgresServer server = cluster.newServer(
                Map.of("archive_mode", "off", "archive_command", "", "unix_socket_directories", sockets.toString()));
        Path rules = server.dataDirectory().resolve("pg_hba.conf");
        Files.writeString(rules, "local all,replication all trust\n" + Files.readString(rules));
        server.start();
        port = server.port();
        cluster.newFile("host/ca.crt", kms, "ca.crt");
        cluster.newFile("host/client.crt", kms, "client-alice.crt");
        cluster.newFile("host/client.key", kms, "client-alice.key");
        names.put("/etc/pg_tde", host.toString());
        names.put("'kms.example.com', 5696", "'" + kms.host() + "', " + kms.port());
        names.put("pg-backups", minio.newBucket());
        names.put("https://minio.example.com:9000", minio.endpoint().toString());
        names.put("/run/safe", safe.toString());
        // Other tests have servers on this host too, so this one is named.
        names.put(
                " --yes",
                " --yes --data-directory $PGDATA --set keys.memory=" + host.resolve("state")
                        + " --set 'cluster.main.backup.schedule=* * * * *'");
        variables.put(
                "PATH",
                cluster.product().launcher().getParent() + ":"
                        + cluster.postgres(cluster.major()).resolve("bin") + ":/usr/bin:/bin");
        variables.putAll(Map.of(
                "PGHOST",
                sockets.toString(),
                "PGUSER",
                "postgres",
                "PGDATABASE",
                "postgres",
                "PGDATA",
                server.dataDirectory().toString()));
        variables.put("TIDEMARK_CONFIG", host.resolve("tidemark.yaml").toString());
        variables.put("TIDEMARK_KEYS__MEMORY", host.resolve("state").toString());
        variables.put("AWS_ACCESS_KEY_ID", minio.owner().accessKey());
        variables.put("AWS_SECRET_ACCESS_KEY", minio.owner().secretKey());
        return server;
    }

    /** Returns the recovery sheet. */
    private String setUp(KmsProcess kms) throws SQLException, IOException {
        List<String> commands = commands("3. Set up");
        if (kms instanceof PyKmip pyKmip) {
            assertThat(ended(5, commands.get(0)))
                    .contains("give it an EC certificate", "--key-file")
                    .doesNotContain("TLS_RSA");
            pyKmip.restartWithEcCertificate();
        }
        String sheet = must(commands.get(0));
        must(commands.get(1));
        must(commands.get(2));
        try (Connection session = connect()) {
            ledger.create(session);
        }
        return sheet;
    }

    /** The service is stopped afterwards, so that all later changes lie between this backup and the targets. */
    private void takeScheduledBackup(PostgresServer server) {
        shell("tidemark daemon stop");
        Programs.Running service =
                programs().start(List.of("sh", "-c", "exec tidemark daemon --config $TIDEMARK_CONFIG"), host);
        Pattern taken = Pattern.compile("\"schedule\": ?\\{[^{}]*\"taken\": ?[1-9]");
        Cluster.await(
                server,
                () -> service.endsWithin(Duration.ofSeconds(5))
                        || taken.matcher(shell("tidemark daemon status --json").output())
                                .find(),
                "the service has taken a backup");
        must("tidemark daemon stop");
        assertThat(service.outcome(LIMIT).exit()).isZero();
        must("sed -i /schedule:/d $TIDEMARK_CONFIG");
    }

    private void renewCertificate(KmsProcess kms) {
        Path authority = cluster.newFile("authority.key", kms, "ca.key");
        must("umask 077; cd " + host
                + "; openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=alice -keyout renewed.key -out renewed.crt -CA ca.crt -CAkey "
                + authority + " -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth");
        follow("Renew");
        assertThat(host.resolve("client.crt")).doesNotExist();
    }

    private void revokeFirstKey(KmsProcess kms) {
        String options = " --name prod-1 --config /dev/null"
                + " --set keys.provider.kms.kmip.hosts.0=%s:%d --set keys.provider.kms.kmip.trust=%3$s/ca.crt --set keys.provider.kms.kmip.certificate=%3$s/renewed.crt --set keys.provider.kms.kmip.key=%3$s/renewed.key"
                        .formatted(kms.host(), kms.port(), host);
        // PyKMIP revokes only active keys.
        must("tidemark kmip activate" + options);
        must("tidemark kmip revoke --reason superseded --yes" + options);
    }

    /** PyKMIP still gives a revoked key to pg_tde, and Cosmian does not. */
    private void recoverWithoutFirstKey(KmsProcess kms, String restore) {
        if (kms instanceof PyKmip) {
            must(restore);
            return;
        }
        String refusal = ended(5, restore);
        assertThat(refusal).contains("prod-1");
        assertThat(cluster.directory().resolve("revoked")).isEmptyDirectory();
        List<String> printed = found("(?m)tidemark restore .*$", refusal);
        assertThat(printed).as(refusal).isNotEmpty();
        must(printed.get(0));
    }

    /** The new host has only the sheet, the recovery key and the bucket's credentials. */
    private void goOnWith(String sheet) throws Exception {
        Path etc = cluster.newDirectory("new-host");
        variables.put("TIDEMARK_CONFIG", etc.resolve("tidemark.yaml").toString());
        variables.put("TIDEMARK_KEYS__MEMORY", etc.resolve("state").toString());
        variables.put("PGDATA", cluster.newDirectory("new").toString());
        port = ChildServer.freePort();
        cluster.serverOn("new");
        String takeOver = takeOver(sheet);
        assertThat(ended(5, takeOver)).containsPattern("--take-over .*--create-principal-key");
        must(takeOver + LostHost.withoutKms(sheet).replace("/PATH/", etc + "/"));
        try (Connection session = connect()) {
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            ledger.write(session, 5);
        }

        must("tidemark setup --adopt --yes --data-directory $PGDATA --leave-out cluster.main.backup.schedule");
        write();
        must("tidemark backup --checkpoint fast");
        write();
        must("tidemark check");
        must("tidemark restore --to " + cluster.newDirectory("last"));
        assertThat(cluster.recovered(cluster.serverOn("last")))
                .isEqualTo(ledger.last().state());
    }

    private String takeOver(String sheet) {
        return LostHost.restores(sheet)
                        .get(1)
                        .replaceFirst("--to \\S+", "--to \\$PGDATA")
                        .replace("/PATH/", safe + "/") + " --yes --port " + port;
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    /** Commits to encrypted tables, and waits until that is archived. Returns the last commit. */
    private Ledger.Commit write() throws SQLException {
        try (Connection session = connect()) {
            Ledger.Commit last = ledger.write(session, 10);
            assertThat(Cluster.text(session, "SELECT bool_and(pg_tde_is_encrypted(relid)) FROM pg_stat_user_tables"))
                    .isEqualTo("t");
            assertThat(Cluster.text(session, "SHOW pg_tde.wal_encrypt")).isEqualTo("on");
            Cluster.archiveEverything(session);
            return last;
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", "scratch");
    }

    private List<String> commands(String heading) {
        return ManualPages.commands(PAGE, heading, names);
    }

    private void follow(String heading) {
        commands(heading).forEach(this::must);
    }

    private String must(String command) {
        return ended(0, command);
    }

    private String ended(int exit, String command) {
        Programs.Outcome outcome = shell(command);
        System.out.println("$ " + command + "\n" + outcome.said());
        assertThat(outcome.exit()).as("%s%n%s", command, outcome.said()).isEqualTo(exit);
        return outcome.said();
    }

    private Programs.Outcome shell(String command) {
        return programs().run(List.of("sh", "-ec", command), cluster.directory(), LIMIT);
    }

    private Programs programs() {
        return cluster.programs().with(variables).with(Map.of("PGPORT", Integer.toString(port)));
    }
}
