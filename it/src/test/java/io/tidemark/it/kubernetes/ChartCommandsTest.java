package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import io.tidemark.it.child.ChildServer;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Ledger;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kubernetes.PodRunner.Pod;
import io.tidemark.sinks.testing.cloud.LoopbackCertificate;
import io.tidemark.sinks.testing.cloud.ScriptedGcs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example's server and each of the chart's commands, then loses the server's volume. The repository is in a scripted Google Cloud. */
@ExtendWith(TestEnvironment.Provided.class)
final class ChartCommandsTest {
    private static final String PASSWORD = "password-of-a-test";

    private final int port = ChildServer.freePort();
    private final int metrics = ChildServer.freePort();
    private final List<ChildServer> running = new ArrayList<>();
    private final ScriptedHttp bucket = new ScriptedHttp(new ScriptedGcs());
    private final Ledger ledger = new Ledger(39);

    @TempDir
    Path directory;

    private List<JsonObject> objects;
    private PodRunner node;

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
        objects = Chart.objects("--values", values.toString());
        String configuration = Chart.at(Chart.find(objects, "ConfigMap", "tidemark"), "data")
                .get("tidemark.yaml")
                .getAsString();
        assertThat(configuration).doesNotContain("metadata");
        LoopbackCertificate tls = LoopbackCertificate.madeIn(directory);
        try (Cluster spare = Cluster.of(environment)) {
            Path recovery = spare.directory().resolve("safe/recovery.key");
            spare.run("keys", "recovery-key", "--out", recovery.toString());
            node = new PodRunner(
                    directory,
                    environment.postgres(17),
                    Map.of(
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
    }

    @AfterEach
    void stop() {
        loseEverything();
        bucket.close();
    }

    private void loseEverything() {
        running.forEach(ChildServer::kill);
        running.clear();
    }

    @Test
    void server_isBackedUpByTheJobs_andRestoresItselfWithEveryCommit() throws Exception {
        Pod first = serverPod();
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
        try (Connection session = connect()) {
            ledger.create(session);
            ledger.write(session, 20);
            run(job("backup"), "backup", Map.of());
            assertThat(exec(first, "tidemark", "/opt/tidemark/bin/tidemark", "daemon", "status"))
                    .containsPattern("calls +[1-9][0-9]* done, 0 failed, 0 left");
            assertThat(run(job("verify"), "verify", Map.of("JOB_COMPLETION_INDEX", "0"))
                            + run(job("verify"), "verify", Map.of("JOB_COMPLETION_INDEX", "1")))
                    .containsPattern("and [1-9][0-9]* other object");
            run(job("expire"), "expire", Map.of());
            run(job("rehearse"), "rehearse", Map.of());
            run(first, "restore", Map.of());

            Pod receiver = node.pod(
                    Chart.at(Chart.find(objects, "Deployment", "tidemark-prod-receive"), "spec.template.spec"));
            start(receiver.command("receive", Map.of(), receiver.words("receive")), List.of());
            Cluster.execute(session, "ALTER SYSTEM SET synchronous_standby_names = 'tidemark'");
            Cluster.execute(session, "SELECT pg_reload_conf()");
            Cluster.await(
                    session,
                    "SELECT count(*) > 0 FROM pg_stat_replication WHERE sync_state = 'sync'",
                    "the receiver streams");
            ledger.write(session, 10);
        }
        loseEverything();

        Pod second = serverPod();
        run(second, "restore", Map.of());
        startServer(second);
        try (Connection session = connect()) {
            Cluster.awaitPromotion(session);
            assertThat(Ledger.read(session)).isEqualTo(ledger.last().state());
        }
    }

    private Pod serverPod() throws IOException, InterruptedException {
        return node.pod(Chart.at(Chart.find(objects, "StatefulSet", "prod"), "spec.template.spec"));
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
        words.addAll(List.of(
                "--port=" + port,
                "--listen_addresses=127.0.0.1",
                "--unix_socket_directories=/var/run/postgresql",
                "--shared_buffers=16MB",
                "--track_commit_timestamp=on",
                "--dynamic_shared_memory_type=mmap"));
        start(pod.command("postgresql", Map.of(), words), List.of(port));
    }

    private void start(List<String> command, List<Integer> ports) throws IOException {
        ChildServer server =
                new ChildServer(command, Map.of(), ports, Files.createTempFile(directory, "container", ".log"));
        running.add(server);
        server.start();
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
