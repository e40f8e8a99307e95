package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.it.child.Signals;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kubernetes.PodRunner.Pod;
import io.tidemark.pipeline.tools.scratch.ChildServer;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import io.tidemark.sinks.testing.cloud.ScriptedGcs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example's server and each of the chart's commands, then loses the server's volume. The repository is in a scripted Google Cloud. With {@code -Dtidemark.encrypted=true}, the server has pg_tde. */
@ExtendWith(TestEnvironment.Provided.class)
final class ChartCommandsTest {
    private static final String PASSWORD = "password-of-a-test";

    private final int port = ChildServer.freePort();
    private final int metrics = ChildServer.freePort();
    private final List<ChildServer> running = new ArrayList<>();
    private final ScriptedGcs google = new ScriptedGcs();
    private final AtomicBoolean storeIsAway = new AtomicBoolean();
    private final ScriptedHttp bucket =
            new ScriptedHttp(call -> storeIsAway.get() ? ScriptedHttp.Reply.of(503, "") : google.apply(call));
    private final Map<String, Map<String, String>> sources = new HashMap<>();
    private final Ledger ledger = new Ledger(39);

    @TempDir
    Path directory;

    private List<JsonObject> objects;
    private PodRunner node;
    private @Nullable ChartTde tde;

    @BeforeEach
    void render(TestEnvironment environment) throws Exception {
        assumeTrue(
                Integer.getInteger("tidemark.effort", 1) > 1,
                "runs at an effort above 1: it makes an image, and takes minutes");
        assumeTrue(
                "root".equals(System.getProperty("user.name"))
                        && Chart.run(List.of("unshare", "--mount", "true")).exit() == 0,
                "no namespaces for containers: not root, or not allowed");
        Path values = Files.writeString(
                directory.resolve("values.yaml"), """
            config:
              cluster:
                prod: { connection: host=127.0.0.1 port=%d user=postgres dbname=postgres sslrootcert=/run/keys/authority.pem }
              repository:
                paris: { gcs: { endpoint: "%s", identity: none } }
            clusters:
              prod:
                backup: { args: [--checkpoint, fast] }
                rehearse: { args: [--pg-bin, %s, --amcheck, "off", --sql, "SELECT $$a$$ = 'a'"] }
                receive: { args: [--synchronous] }
            """.formatted(port, bucket.endpoint(), PodRunner.PG_BIN));
        boolean isEncrypted = Boolean.getBoolean("tidemark.encrypted");
        tde = isEncrypted ? new ChartTde(environment) : null;
        objects = Chart.objects(
                "--values",
                values.toString(),
                "--set",
                "clusters.prod.tdeSecret=" + (isEncrypted ? ChartTde.SECRET : ""));
        String configuration = Chart.at(Chart.find(objects, "ConfigMap", "tidemark"), "data")
                .get("tidemark.yaml")
                .getAsString();
        assertThat(configuration).doesNotContain("metadata");
        LoopbackCertificate tls = LoopbackCertificate.madeIn(directory);
        try (Cluster spare = Cluster.of(environment)) {
            Path recovery = spare.directory().resolve("safe/recovery.key");
            spare.run("keys", "recovery-key", "--out", recovery.toString());
            sources.putAll(Map.of(
                    "tidemark",
                    Map.of("tidemark.yaml", configuration),
                    "prod-passwords",
                    Map.of("postgres", PASSWORD, "tidemark", PASSWORD),
                    "tidemark-keys",
                    Map.of(
                            "box.key",
                            Files.readString(spare.directory().resolve("box.key"), StandardCharsets.ISO_8859_1),
                            "recovery.key.pub",
                            Files.readString(Path.of(recovery + ".pub")),
                            "authority.pem",
                            tls.certificatePem(),
                            "server.crt",
                            tls.certificatePem(),
                            "server.key",
                            tls.keyPem())));
        }
        node = new PodRunner(
                directory,
                isEncrypted ? Path.of(System.getProperty("tidemark.pg_tde")) : environment.postgres(17),
                sources);
    }

    @AfterEach
    void stop() {
        loseEverything();
        bucket.close();
        if (tde != null) {
            tde.close();
        }
    }

    private void loseEverything() {
        running.forEach(ChildServer::kill);
        running.clear();
    }

    @Test
    void server_isBackedUpByTheJobs_andRestoresItselfWithEveryCommit() throws Exception {
        Pod first = newServer();
        Pod receiver =
                node.pod(Chart.at(Chart.find(objects, "Deployment", "tidemark-prod-receive"), "spec.template.spec"));
        try (Connection session = connect()) {
            ledger.create(session);
            ledger.write(session, 20);
            runJobs(first);
            run(first, "restore", Map.of());

            assertThat(isAlive(receiver)).as("before the receiver runs").isFalse();
            start(receiver.command("receive", Map.of(), receiver.words("receive")), List.of());
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = 'tidemark'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            Cluster.await(
                    session,
                    "SELECT count(*) > 0 FROM pg_stat_replication WHERE sync_state = 'sync'",
                    "the receiver streams");
            probeWhileItHangs(receiver);

            storeIsAway.set(true);
            Cluster.execute(
                    session,
                    "BEGIN; SET LOCAL synchronous_commit = local; SELECT pg_logical_emit_message(true, 'a', 'b'); COMMIT");
            requireNewSignOfLife(receiver);
            storeIsAway.set(false);
            ledger.write(session, 10);
        }
        running.subList(0, 2).forEach(ChildServer::kill);
        requireNewSignOfLife(receiver);
        loseEverything();

        if (tde != null) {
            requireRefusalWithoutKeys(server(), "restore");
        }
        Pod second = node.pod(server());
        run(second, "restore", Map.of());
        startServer(second);
        try (Connection session = connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
            if (tde != null) {
                ChartTde.requireEncrypted(session);
            }
        }
    }

    /** Makes the cluster and its repository, and returns the pod in which it runs. */
    private Pod newServer() throws Exception {
        Pod first = node.pod(tde == null ? server() : ChartTde.withWritableRing(server()));
        assertThat(Chart.run(first.command("restore", Map.of(), first.words("restore")))
                        .exit())
                .as("without a backup, no server starts")
                .isNotZero();
        run(first, "restore", Map.of("NEW_CLUSTER", "true"));
        // The entry point of PostgreSQL's image does this.
        exec(
                first,
                "postgresql",
                "sh",
                "-c",
                "echo $POSTGRES_PASSWORD >/tmp/password && initdb $POSTGRES_INITDB_ARGS -N -A scram-sha-256 --pwfile /tmp/password");
        exec(first, "tidemark", "/opt/tidemark/bin/tidemark", "init");
        startServer(first);
        if (tde == null) {
            return first;
        }
        try (Connection session = connect()) {
            sources.put(ChartTde.SECRET, tde.makeKeys(session, first));
        }
        exec(first, "postgresql", "pg_ctl", "stop");
        loseEverything();
        Pod next = node.pod(server());
        Files.move(first.volume("data"), next.volume("data"), StandardCopyOption.REPLACE_EXISTING);
        startServer(next);
        try (Connection session = connect()) {
            tde.useKmip(session);
        }
        return next;
    }

    private void runJobs(Pod server) throws Exception {
        String backup = run(job("backup"), "backup", Map.of());
        assertThat(exec(server, "tidemark", "/opt/tidemark/bin/tidemark", "daemon", "status"))
                .containsPattern("calls +[1-9][0-9]* done, 0 failed, 0 left");
        assertThat(run(job("verify"), "verify", Map.of("JOB_COMPLETION_INDEX", "0"))
                        + run(job("verify"), "verify", Map.of("JOB_COMPLETION_INDEX", "1")))
                .containsPattern("and [1-9][0-9]* other object");
        run(job("expire"), "expire", Map.of());
        run(job("rehearse"), "rehearse", Map.of());
        Chart.Ended check =
                Chart.run(server.command("tidemark", Map.of(), List.of("/opt/tidemark/bin/tidemark", "check")));
        System.out.println(check.out());
        assertThat(check.out()).containsPattern("prod: (OK|WARN)");
        if (tde != null) {
            assertThat(backup).containsPattern("[1-9][0-9]* relations? decrypted");
            assertThat(exec(server, "tidemark", "/opt/tidemark/bin/tidemark", "wal", "convert", "--dry-run"))
                    .containsPattern("to convert +0");
            requireRefusalWithoutKeys(
                    Chart.at(
                            Chart.find(objects, "CronJob", "tidemark-prod-backup"),
                            "spec.jobTemplate.spec.template.spec"),
                    "backup");
        }
    }

    private void requireRefusalWithoutKeys(JsonObject spec, String container) throws Exception {
        Map<String, String> keys = Objects.requireNonNull(sources.put(ChartTde.SECRET, Map.of()));
        Pod pod = node.pod(spec);
        sources.put(ChartTde.SECRET, keys);
        Chart.Ended ended = Chart.run(pod.command(container, Map.of(), pod.words(container)));
        assertThat(ended.errors()).contains("/run/tde/");
        assertThat(ended.exit()).isEqualTo(2);
    }

    /** Stops all threads of the receiver's process, which is the last one that was started, and lets them go on again. */
    private void probeWhileItHangs(Pod receiver) throws Exception {
        assertThat(isAlive(receiver)).isTrue();
        Signals.sendToAll("STOP", running.get(running.size() - 1).process());
        age(receiver);
        assertThat(isAlive(receiver)).as("while the receiver hangs").isFalse();
        Signals.sendToAll("CONT", running.get(running.size() - 1).process());
        requireNewSignOfLife(receiver);
    }

    private static void requireNewSignOfLife(Pod receiver) throws Exception {
        age(receiver);
        for (int seconds = 0; !isAlive(receiver); seconds++) {
            assertThat(seconds).as("attempts of the probe").isLessThan(60);
            LockSupport.parkNanos(1_000_000_000);
        }
    }

    /** Makes the last sign of life two minutes old, so that the test need not wait for that. */
    private static void age(Pod receiver) throws IOException {
        Path file = receiver.volume("state").resolve("heartbeat");
        Files.setLastModifiedTime(
                file, FileTime.from(Files.getLastModifiedTime(file).toInstant().minusSeconds(120)));
    }

    private static boolean isAlive(Pod receiver) throws IOException, InterruptedException {
        List<String> probe =
                Chart.at(receiver.container("receive"), "livenessProbe.exec")
                        .getAsJsonArray("command")
                        .asList()
                        .stream()
                        .map(JsonElement::getAsString)
                        .toList();
        return Chart.run(receiver.command("receive", Map.of(), probe)).exit() == 0;
    }

    private JsonObject server() {
        return Chart.at(Chart.find(objects, "StatefulSet", "prod"), "spec.template.spec");
    }

    private Pod job(String verb) throws IOException, InterruptedException {
        return node.pod(Chart.at(
                Chart.find(objects, "CronJob", "tidemark-prod-" + verb), "spec.jobTemplate.spec.template.spec"));
    }

    /** All pods share this host's network, so the servers get free ports on loopback. */
    private void startServer(Pod pod) throws IOException {
        start(
                pod.command(
                        "tidemark", Map.of("TIDEMARK_DAEMON__METRICS", "127.0.0.1:" + metrics), pod.words("tidemark")),
                List.of(metrics));
        // The kubelet names the pod's address as the host.
        try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), metrics)) {
            String path = Chart.at(pod.container("tidemark"), "livenessProbe.httpGet")
                    .get("path")
                    .getAsString();
            probe.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: 10.0.0.7:9797\r\nConnection: close\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            assertThat(new String(probe.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                    .isEqualTo("HTTP/1.1 200");
        }
        List<String> words = new ArrayList<>(pod.words("postgresql"));
        // These tests do not have the entry point of the image.
        words.replaceAll(word -> word.replace("docker-entrypoint.sh ", ""));
        words.addAll(List.of(
                "--port=" + port,
                "--listen_addresses=127.0.0.1",
                "--unix_socket_directories=/var/run/postgresql",
                "--shared_buffers=16MB",
                "--track_commit_timestamp=on",
                "--dynamic_shared_memory_type=mmap"));
        if (tde != null) {
            words.add("--shared_preload_libraries=pg_tde");
        }
        start(pod.command("postgresql", Map.of(), words), List.of(port));
    }

    private ChildServer start(List<String> command, List<Integer> ports) throws IOException {
        ChildServer server =
                new ChildServer(command, Map.of(), ports, Files.createTempFile(directory, "container", ".log"));
        running.add(server);
        server.start();
        return server;
    }

    /** The server listens before it accepts connections. */
    private Connection connect() {
        for (int tenths = 0; ; tenths++) {
            try {
                return DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + port + "/postgres", "postgres", PASSWORD);
            } catch (SQLException starting) {
                if (tenths == 1200) {
                    throw new AssertionError(
                            running.stream().map(ChildServer::lastLog).toList().toString(), starting);
                }
                LockSupport.parkNanos(100_000_000);
            }
        }
    }

    private static String run(Pod pod, String container, Map<String, String> variables)
            throws IOException, InterruptedException {
        Chart.Ended ended = Chart.run(pod.command(container, variables, pod.words(container)));
        System.out.println(container + ":\n" + ended.out() + ended.errors());
        return ended.succeeded();
    }

    private static String exec(Pod pod, String container, String... words) throws IOException, InterruptedException {
        return Chart.run(pod.command(container, Map.of(), List.of(words))).succeeded();
    }
}
