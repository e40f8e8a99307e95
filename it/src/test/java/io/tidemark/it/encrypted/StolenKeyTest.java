package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.ConcurrentLoad;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.Standby;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.manual.ManualPages;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.proxy.ChaosProxy;
import io.tidemark.it.s3.proxy.Fault;
import io.tidemark.it.s3.proxy.FaultPlan;
import io.tidemark.it.s3.proxy.RequestKind;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Follows docs/operate/stolen-keys.md on a live server with pg_tde, with PyKMIP and MinIO. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class StolenKeyTest {
    private static final String PAGE = "docs/operate/stolen-keys.md";

    private final Ledger ledger = new Ledger(92);
    private final List<Ledger.Commit> moments = new ArrayList<>();
    private Cluster cluster;
    private PostgresServer server;
    private String exported;

    @Test
    void history_outlivesItsRepositoryAndItsKeys(TestEnvironment environment, S3Servers servers) throws Exception {
        try (Cluster made = Cluster.encrypted(environment);
                PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                ChaosProxy oldBucket = new ChaosProxy(servers.minio().endpoint());
                ChaosProxy newBucket = new ChaosProxy(servers.minio().endpoint())) {
            cluster = made.inBucket("local", servers.minio(), newBucket.endpoint())
                    .withKeyAt(kms, "alice", "new");
            withRecoveryKey("new");
            String newPlace = cluster.bucket("local");
            String newKeys = cluster.keys();
            copyConfiguration("new.yaml", yaml -> yaml);
            cluster.inPlace(
                            "local",
                            newPlace.replace("it/", "old/")
                                    .replace(
                                            newBucket.endpoint().toString(),
                                            oldBucket.endpoint().toString()))
                    .withKeys(newKeys.replace("key: new", "key: stolen").replaceFirst(".*recovery:.*\n", ""));
            withRecoveryKey("stolen");
            cluster.initRepositories("--create-keys");
            liveAndFailOver(kms);
            copyConfiguration("old.yaml", yaml -> yaml);

            firstPassWithTwoKills(newBucket);
            String archiveCommand = stopArchiving();
            Programs.Outcome finished = follow("4. Finish");
            cluster.inPlace("local", newPlace).withKeys(newKeys).rememberRoot(finished);
            sql(
                    "ALTER SYSTEM SET archive_command = '" + archiveCommand.replace("'", "''") + "'",
                    "SELECT pg_reload_conf()");
            assertThat(follow("6. Check").said()).contains("you may delete");

            oldBucket.setFaults(new FaultPlan(1, Integer.MAX_VALUE, 1, Fault.INTERNAL_ERROR));
            cluster.run(
                    "kmip",
                    "revoke",
                    "--set=cluster.prod.connection=" + cluster.connection(server),
                    "--reason=key-compromise",
                    "--name=stolen",
                    "--yes");
            cluster.run(
                    "kmip",
                    "destroy",
                    "--set=cluster.prod.connection=" + cluster.connection(server),
                    "--name=stolen",
                    "--yes");
            Files.delete(cluster.directory().resolve("safe/stolen"));
            moment();
            requireAudit();
            requireExport();
            for (Ledger.Commit moment : moments) {
                assertThat(cluster.recovered("copy", "--xid", moment.xid()))
                        .as(moment.toString())
                        .isEqualTo(moment.state());
            }
        }
    }

    private void withRecoveryKey(String name) {
        Path file = cluster.directory().resolve("safe/" + name);
        cluster.run("keys", "recovery-key", "--out", file.toString());
        cluster.withKeys(cluster.keys() + "    - { recovery: " + file + ".pub }\n");
    }

    private Product copyConfiguration(String name, UnaryOperator<String> change) throws IOException {
        return cluster.productWith(
                name, change.apply(Files.readString(cluster.product().configuration())));
    }

    private void begin(PyKmip kms) throws SQLException {
        cluster.giveDirectory();
        server = cluster.newServer(Map.of());
        server.start();
        try (Connection session = server.connect()) {
            PgTde.addProvider(session, "tde", cluster, kms);
            PgTde.rotate(session, "early", "tde");
            ledger.create(session);
        }
        cluster.backup(server);
        moment();
    }

    private void liveAndFailOver(PyKmip kms) throws IOException, SQLException {
        begin(kms);
        Standby standby = Standby.of(cluster, server, "standby", "");
        cluster.destroy(server);
        standby.promoted();
        standby.server().stop();
        Files.move(standby.server().dataDirectory(), server.dataDirectory());
        server.start();
        try (Connection session = server.connect()) {
            PgTde.rotate(session, "late", "tde");
        }
        cluster.run("keys", "rotate");
        moment();
        exported = Cluster.label(cluster.backup(server));
    }

    private void firstPassWithTwoKills(ChaosProxy newBucket) throws SQLException {
        try (ConcurrentLoad load = ConcurrentLoad.on(server, ledger, 92)) {
            for (int kill = 0; kill < 2; kill++) {
                newBucket.takeCounts();
                AtomicInteger puts = new AtomicInteger();
                Programs.Running pass = cluster.start(
                        "reencrypt",
                        "--create-keys",
                        "--to-config=" + cluster.directory().resolve("new.yaml"));
                Cluster.await(
                        server,
                        () -> puts.addAndGet(newBucket.takeCounts().getOrDefault(RequestKind.PUT, 0)) > 10
                                || !pass.process().isAlive(),
                        "the pass has stored some objects");
                assertThat(pass.process().isAlive()).as(pass.errors()).isTrue();
                pass.killNow();
            }
            newBucket.setFaults(new FaultPlan(1, Integer.MAX_VALUE, 0.2, Fault.FULL));
            Programs.Outcome full = cluster.product()
                    .run("reencrypt", "--to-config=" + cluster.directory().resolve("new.yaml"));
            assertThat(full.exit()).as(full.said()).isEqualTo(6);
            newBucket.setFaults(
                    new FaultPlan(5, 6, 0.1, Fault.LOST_ANSWER, Fault.CUT_REQUEST, Fault.CUT_ANSWER, Fault.SLOW_DOWN));
            assertThat(follow("2. Copy").said()).contains("NOT FINISHED");
            newBucket.clearFaults();
            cluster.backup(server);
        }
        moment();
    }

    /** Returns the command that was in force. */
    private String stopArchiving() throws SQLException {
        try (Connection session = server.connect()) {
            String command = Cluster.text(session, "SHOW archive_command");
            sql("ALTER SYSTEM SET archive_command = ''", "SELECT pg_reload_conf()");
            cluster.killDaemons();
            moments.add(ledger.write(session, 5));
            Cluster.switchSegments(session, 2);
            return command;
        }
    }

    private void requireAudit() {
        String audit = cluster.run("keys", "audit").output();
        System.out.println(audit);
        assertThat(audit)
                .containsPattern(
                        "principal key tde:early\n +replaced .*\n +state +pre-active\n +backups .*\n +segments")
                .containsPattern("principal key tde:late\n +in use .*\n.*\n +backups +" + exported)
                .containsPattern("key \"stolen\".*\n +replaced .*\n +state +gone.*\n +decrypts +nothing")
                .containsPattern("key \"new\".*\n +in use .*\n +state +active");
    }

    private void requireExport() throws IOException, SQLException {
        Product tape =
                cluster.productWith("tape.yaml", """
                cluster: { prod: { node: other } }
                repository: { tape: { directory: %s } }
                daemon: { start: never }
                keys: { provider: { box: { file: %s/box.key }, ring: { file: %<s/safe/ring } }, recipients: [ { provider: box } ] }
                """.formatted(cluster.newDirectory("tape"), cluster.directory()));
        follow("Export");
        Programs.Outcome restored = tape.run(
                "restore",
                "--to=" + cluster.newDirectory("exported"),
                "--principal-key=ring:theirs",
                "--create-principal-key");
        assertThat(restored.exit()).as(restored.said()).isZero();
        assertThat(cluster.recovered(cluster.serverOn("exported")))
                .isEqualTo(moments.get(1).state());
    }

    @Test
    void runningServer_whoseKmsIsLost_getsANewKey_andStartsAgain(TestEnvironment environment) throws Exception {
        try (Cluster made = Cluster.encrypted(environment);
                PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()))) {
            cluster = made.withKeyAt(kms, "alice", "lost");
            withRecoveryKey("recovery.key");
            cluster.initRepositories("--create-keys");
            begin(kms);
            kms.kill();
            cluster.killDaemons();
            try (Connection session = server.connect()) {
                moments.add(ledger.write(session, 5));
                Cluster.switchSegments(session, 1);
            }
            cluster.withKeys(
                    "keys: { provider: { box: { file: %s/box.key } }, recipients: [ { provider: box }, { recovery: %<s/safe/recovery.key.pub } ] }\n"
                            .formatted(cluster.directory()));

            follow("The KMS is lost");

            server.stopAtOnce();
            server.start();
            moment();
            assertThat(cluster.recovered("copy", "--xid", ledger.last().xid()))
                    .isEqualTo(ledger.last().state());
            assertThat(cluster.recovered(
                            "copy",
                            "--xid",
                            moments.get(1).xid(),
                            "--principal-key=other:copy",
                            "--create-principal-key",
                            "--set=keys.provider.other.file="
                                    + cluster.directory().resolve("safe/other")))
                    .isEqualTo(moments.get(1).state());
        }
    }

    private void moment() throws SQLException {
        try (Connection session = server.connect()) {
            moments.add(ledger.write(session, 10));
            Cluster.archiveEverything(session);
        }
    }

    private void sql(String... statements) throws SQLException {
        try (Connection session = server.connect()) {
            for (String statement : statements) {
                Cluster.execute(session, statement);
            }
        }
    }

    /** Runs the commands below a heading of the page. */
    private Programs.Outcome follow(String heading) {
        Path directory = cluster.directory();
        Map<String, String> names = Map.of(
                "/etc/tidemark",
                directory.toString(),
                "/run/safe",
                directory + "/safe",
                "/etc/pg_tde",
                directory + "/safe",
                "20261224T023000Z-50d1c6",
                String.valueOf(exported),
                "psql ",
                "psql '" + cluster.connection(server) + "' ");
        Programs.Outcome outcome = cluster.programs()
                .with(Map.of(
                        "TIDEMARK_CONFIG",
                        cluster.product().configuration().toString(),
                        "TIDEMARK_CLUSTER__PROD__CONNECTION",
                        cluster.connection(server),
                        "TIDEMARK_BACKUP__CHECKPOINT",
                        "fast",
                        "PATH",
                        cluster.product().launcher().getParent() + ":"
                                + cluster.postgres(cluster.major()).resolve("bin") + ":/usr/bin:/bin"))
                .run(
                        List.of("sh", "-ec", String.join("\n", ManualPages.commands(PAGE, heading, names))),
                        directory,
                        Duration.ofMinutes(5));
        System.out.println(outcome.said());
        assertThat(outcome.exit()).as(outcome.said()).isZero();
        return outcome;
    }
}
