package io.tidemark.pipeline.cli.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.archive.ArchiveBench;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.Engine;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The daemon's work on a data directory without a server. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class ServedWorkTest {
    private static final String SEGMENT = "00000001000000000000000F";

    private final LinkedBlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final Engine engine = new Engine(Clock.systemUTC(), Map.of(), () -> "tidemark of a test");

    private Path directory;
    private Path data;
    private Path file;
    private int port;

    /** One cluster for all tests, since initdb takes a process and some time. */
    @BeforeAll
    void makeCluster(@TempDir Path place) throws Exception {
        directory = place;
        data = directory.resolve("data");
        try (ArchiveBench bench = new ArchiveBench(data)) {
            bench.offer(SEGMENT, ArchiveBench.segment(SEGMENT, 1));
        }
        Files.createDirectory(data.resolve("pg_wal/archive_status"));
        Files.createFile(data.resolve("pg_wal/archive_status/" + SEGMENT + ".ready"));
        Files.writeString(directory.resolve("box.key"), "5a".repeat(32));
        Files.setPosixFilePermissions(directory.resolve("box.key"), PosixFilePermissions.fromString("rw-------"));
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        file = Files.writeString(directory.resolve("tidemark.yaml"), """
                cluster: { prod: { data-directory: %1$s/data } }
                daemon: { metrics: 127.0.0.1:%2$d }
                repository: { local: { directory: %1$s/repository } }
                keys: { memory: %1$s/memory, provider: { box: { file: %1$s/box.key } }, recipients: [ { provider: box } ] }
                """.formatted(directory, port));
        Files.createDirectory(directory.resolve("repository"));
        initRepository(file);
    }

    private void initRepository(Path configuration) throws IOException, InterruptedException {
        Process init = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "io.tidemark.pipeline.Main",
                        "--config",
                        configuration.toString(),
                        "init",
                        "--without-recovery-key")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("init.out").toFile())
                .start();
        assertThat(init.waitFor())
                .as(Files.readString(directory.resolve("init.out")))
                .isZero();
    }

    @AfterAll
    void close() {
        engine.files().dispose();
    }

    private ServedWork work(Kind kind) {
        ServedWork work = new ServedWork(
                kind,
                new TestCommands(directory)
                        .site(engine, event -> events.add(event.kind().code())),
                List.of());
        work.configure(ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory));
        return work;
    }

    private CallOutcome push(ServedWork work) {
        return work.handle(
                        new Call(
                                directory,
                                data,
                                new Call.Place(1, 2),
                                1,
                                List.of("archive-push", "pg_wal/" + SEGMENT),
                                Map.of("TIDEMARK_CONFIG", file.toString())),
                        CallerOutput.nobody())
                .block(Duration.ofSeconds(60));
    }

    /** Waits until the cluster was looked at, which happens on other threads. */
    private static JsonObject cluster(ServedWork work, Predicate<JsonObject> known) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        while (true) {
            JsonElement clusters = JsonParser.parseString(
                            Json.of(work.reports().get(0).now().json()))
                    .getAsJsonObject()
                    .get("clusters");
            JsonObject cluster = clusters.getAsJsonArray().get(0).getAsJsonObject();
            if (known.test(cluster)) {
                return cluster;
            }
            assertThat(never.await(10, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    private String scraped() throws IOException {
        try (InputStream answer =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static JsonObject repository(JsonObject cluster) {
        return cluster.getAsJsonArray("repositories").get(0).getAsJsonObject();
    }

    @Test
    void status_tellsWhatWaits_whatWasArchived_andWhatARepositoryHas() throws Exception {
        ServedWork work = work(Kind.SERVICE);

        assertThat(push(work)).isEqualTo(new CallOutcome.Ended(0));

        JsonObject cluster = cluster(
                work,
                known -> !known.getAsJsonObject("wal").get("waitingFiles").isJsonNull()
                        && !repository(known).get("surveyed").isJsonNull());
        assertThat(cluster.get("name").getAsString()).isEqualTo("prod");
        assertThat(cluster.getAsJsonObject("wal").get("waitingFiles").getAsLong())
                .isEqualTo(1);
        assertThat(repository(cluster).get("archivedFiles").getAsLong()).isEqualTo(1);
        assertThat(repository(cluster).get("archivedBytes").getAsLong()).isEqualTo(1 << 20);
        assertThat(repository(cluster).get("problem").isJsonNull()).isTrue();
        awaitServed();
        assertThat(scraped())
                .contains("tidemark_archived_files_total{cluster=\"prod\",repository=\"local\"} 1")
                .contains("tidemark_wal_waiting_files{cluster=\"prod\"} 1")
                .contains("tidemark_survey_success{cluster=\"prod\",repository=\"local\"} 1");
        work.end().block();
    }

    private void awaitServed() throws InterruptedException {
        String code = "";
        while (!code.equals("TM-MET-002")) {
            code = events.poll(20, TimeUnit.SECONDS);
            assertThat(code).as("the next event").isNotNull();
        }
    }

    @Test
    void repositoryThatIsGone_isNamedWithItsError() throws Exception {
        ServedWork work = work(Kind.SERVICE);
        JsonObject cluster;
        Files.move(directory.resolve("repository"), directory.resolve("aside"));
        try {
            assertThat(push(work)).isEqualTo(new CallOutcome.Ended(ExitCode.STORE.number()));
            cluster = cluster(work, known -> !repository(known).get("problem").isJsonNull());
        } finally {
            Files.move(directory.resolve("aside"), directory.resolve("repository"));
        }

        assertThat(cluster.getAsJsonObject("failures").get("store").getAsLong()).isEqualTo(1);
        assertThat(repository(cluster).getAsJsonObject("errors").get("store").getAsLong())
                .isEqualTo(1);
        assertThat(repository(cluster).get("lastError").getAsString()).contains(directory.toString());
        work.end().block();
    }

    /** Without the service, nobody has asked for metrics. */
    @Test
    void daemonThatACommandStarted_asksNoRepository_andOpensNoPort() throws Exception {
        ServedWork work = work(Kind.BACKGROUND);

        JsonObject cluster = cluster(
                work, known -> !known.getAsJsonObject("wal").get("waitingFiles").isJsonNull());

        assertThat(repository(cluster).get("surveyed").isJsonNull()).isTrue();
        assertThat(repository(cluster).get("problem").isJsonNull()).isTrue();
        assertThatThrownBy(this::scraped).isInstanceOf(ConnectException.class);
        work.end().block();
    }

    @Test
    void callerWithAFileOfItsOwn_archivesIntoItsRepository_andFetchesFromIt() throws Exception {
        Path other = Files.writeString(
                directory.resolve("other.yaml"),
                Files.readString(file).replace("/repository }", "/elsewhere }").replace("/memory,", "/other-memory,"));
        Files.createDirectory(directory.resolve("elsewhere"));
        initRepository(other);
        ServedWork work = work(Kind.BACKGROUND);

        for (List<String> words : List.of(
                List.of("archive-push", "pg_wal/" + SEGMENT), List.of("archive-get", SEGMENT, "pg_wal/RECOVERYXLOG"))) {
            Call call = new Call(
                    directory, data, new Call.Place(1, 2), 1, words, Map.of("TIDEMARK_CONFIG", other.toString()));
            assertThat(work.handle(call, CallerOutput.nobody()).block(Duration.ofSeconds(60)))
                    .isEqualTo(new CallOutcome.Ended(0));
        }

        assertThat(data.resolve("pg_wal/RECOVERYXLOG")).hasSameBinaryContentAs(data.resolve("pg_wal/" + SEGMENT));
        assertThat(directory.resolve("elsewhere"))
                .isDirectoryRecursivelyContaining(object -> object.toString().endsWith(SEGMENT));
        work.end().block();
    }
}
