package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.Mounts;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.cluster.WalReceiver;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Continues the table of {@code FindingsTest} with the findings that need a live server, a key server or a small disk. It causes all of
 * them at once, reads every place, ends them, and reads again.
 */
@ExtendWith(TestEnvironment.Provided.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LiveFindingsTest {
    private static final List<Concern> LIVE = List.of(
            Concern.ARCHIVER_OFF,
            Concern.SLOT_FILLS_WAL,
            Concern.RECEIVER_STOPPED,
            Concern.CERTIFICATE_EXPIRES,
            Concern.REPOSITORY_FULL);

    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final int port = ChildServer.freePort();
    private Cluster cluster;
    private PostgresServer server;
    private Seen during;
    private Seen after;

    private record Seen(Map<String, String> texts, String metrics, List<String> messages) {}

    @BeforeAll
    void causeAndEnd(TestEnvironment environment, @TempDir Path keys) throws Exception {
        try (PyKmip kms = PyKmip.startedIn(keys);
                ScriptedHttp webhook = new ScriptedHttp(this::receive);
                Cluster made = Cluster.of(environment).withKeyAt(kms, "alice", "tidemark-prod")) {
            cluster = made;
            Path repository = Mounts.disk(cluster.repository("local"), 256 << 20);
            Path wal = Mounts.disk(cluster.newDirectory("disk"), 40 << 20);
            try {
                protect(wal, webhook);

                Mounts.resize(repository, 64 << 20);
                Path certificate = cluster.directory().resolve("client.crt");
                Files.write(certificate, kms.certificateOfAlice(3));
                forgetASlot();
                restartWith("ALTER ROLE streamer NOLOGIN", "ALTER SYSTEM SET archive_mode = off");
                during = seen("[12]", "problem");

                Mounts.resize(repository, 256 << 20);
                Files.write(certificate, Files.readAllBytes(kms.pki().file("client-alice.crt")));
                restartWith(
                        "SELECT pg_drop_replication_slot('forgotten')",
                        "ALTER ROLE streamer LOGIN",
                        "ALTER SYSTEM RESET archive_mode");
                after = seen("0", "resolved");
            } finally {
                cluster.killDaemons();
                if (server != null) {
                    server.stopAtOnce();
                }
                Mounts.succeeds("umount", "--lazy", repository.toString(), wal.toString());
            }
        }
    }

    private void protect(Path wal, ScriptedHttp webhook) throws SQLException {
        cluster.initRepositories("--without-recovery-key", "--create-keys");
        // With a limit for slots, only the free space shows that one can fill pg_wal.
        server = cluster.newServer(
                Map.of("max_slot_wal_keep_size", "10GB", "min_wal_size", "2MB", "wal_recycle", "off"),
                "--wal-segsize=1",
                "--waldir=" + wal.resolve("wal"));
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE ROLE streamer LOGIN SUPERUSER PASSWORD 'scratch'");
        }
        cluster.backup(server);
        WalReceiver.name(cluster, server);
        cluster.newFile("webhook", webhook.endpoint().toString().getBytes(StandardCharsets.UTF_8));
        cluster.start(
                "daemon",
                connection(),
                "--set=" + WalReceiver.connection(cluster) + " user=streamer passfile="
                        + cluster.newFile("streamer.pass", "*:*:*:streamer:scratch\n".getBytes(StandardCharsets.UTF_8)),
                "--set=cluster.prod.receive.in-daemon=true",
                "--set=daemon.metrics=127.0.0.1:" + port,
                "--set=notify.patience=1s",
                "--set=notify.webhook=file:" + cluster.directory().resolve("webhook"));
        Cluster.await(server, () -> hasMetric(get("metrics"), Concern.RECEIVER_STOPPED, "0"), "WAL is streamed");
    }

    private String connection() {
        return "--set=" + WalReceiver.connection(cluster).replace(".receive.", ".");
    }

    private void forgetASlot() throws SQLException {
        try (Connection session = server.connect()) {
            Cluster.execute(session, "SELECT pg_create_physical_replication_slot('forgotten', true)");
            Cluster.switchSegments(session, 12);
            Cluster.archiveEverything(session);
            WalReceiver.awaitStored(session);
        }
    }

    private void restartWith(String... statements) throws IOException, SQLException {
        try (Connection session = server.connect()) {
            for (String statement : statements) {
                Cluster.execute(session, statement);
            }
        }
        server.stop();
        server.start();
        WalReceiver.name(cluster, server);
        // The service reads certificates once an hour, and after a change of its configuration.
        String before = whenConfigured();
        Files.writeString(cluster.product().configuration(), "\n", StandardOpenOption.APPEND);
        // For a moment after that it knows no finding, so no place may be read before it has happened.
        Cluster.await(server, () -> !whenConfigured().equals(before), "the service has read its configuration again");
    }

    private String whenConfigured() {
        return cluster.product()
                .run("daemon", "status")
                .said()
                .lines()
                .filter(line -> line.startsWith("configuration "))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until the service has noticed the change, and reads all places. */
    private Seen seen(String level, String state) throws IOException {
        for (Concern concern : LIVE) {
            Cluster.await(server, () -> hasMetric(get("metrics"), concern, level), concern + " has the level " + level);
            Cluster.await(
                    server,
                    () -> messages.stream().anyMatch(message -> tells(message, concern, state)),
                    "a message says \"" + state + "\" of " + concern);
        }
        return new Seen(
                Map.of(
                        "check",
                        cluster.product()
                                .run("check", "--dry-run", connection())
                                .said(),
                        "info",
                        cluster.product().run("info").said(),
                        "status",
                        cluster.product().run("daemon", "status").said(),
                        "report",
                        report(),
                        "page",
                        get("").replace("\n", "")),
                get("metrics"),
                List.copyOf(messages));
    }

    private String report() throws IOException {
        Path file = Path.of(cluster.run("report", connection()).output().strip());
        String report = Files.readString(file);
        Files.delete(file);
        return report;
    }

    private static boolean tells(String message, Concern concern, String state) {
        return message.contains("\"state\":\"" + state + "\"") && message.contains(concern.sentence());
    }

    private static boolean hasMetric(String metrics, Concern concern, String level) {
        return Pattern.compile(
                        "tidemark_finding\\{cluster=\"prod\",name=\"" + concern + "\",subject=\"[^\"]*\"} " + level)
                .matcher(metrics)
                .find();
    }

    private String get(String path) {
        try (InputStream answer =
                URI.create("http://127.0.0.1:" + port + "/" + path).toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notServedYet) {
            return "";
        }
    }

    private Reply receive(ScriptedHttp.Call call) {
        messages.add(call.text());
        return Reply.of(200, "ok");
    }

    @ParameterizedTest
    @FieldSource("LIVE")
    void finding_isShownEverywhere_untilItsCauseEnds(Concern concern) {
        String name = "[" + concern + "]";
        Map<String, String> observers = new HashMap<>(during.texts());
        if (concern.seen() != Concern.Seen.BY_ALL) {
            observers.remove("info");
        }

        assertThat(observers)
                .allSatisfy((place, said) ->
                        assertThat(said).as(place).containsPattern("(WARN|FAIL).*" + Pattern.quote(name)));
        assertThat(during.messages()).anyMatch(message -> message.contains(name));
        assertThat(during.messages()).noneMatch(message -> tells(message, concern, "resolved"));
        assertThat(after.texts())
                .allSatisfy(
                        (place, said) -> assertThat(said).as(place).isNotEmpty().doesNotContain(name));
        assertThat(hasMetric(after.metrics(), concern, "[12]"))
                .as(after.metrics())
                .isFalse();
    }

    @Test
    void report_hasTheServersVersion_itsLog_andTheWarningsOfTheService() {
        assertThat(during.texts().get("report"))
                .containsSubsequence("PostgreSQL 17.", "== The daemon's last warnings", "(TM-RCV-002)")
                .doesNotContain("the log was not found");
    }
}
