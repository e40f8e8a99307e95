package io.tidemark.it.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The service reads a bucket only every few minutes. What a command on its host has stored there must not wait for that. */
@ExtendWith({TestEnvironment.Provided.class, S3Servers.Provided.class})
final class ServicePageTest {
    private final int port = ChildServer.freePort();

    @Test
    void backupAndRehearsalOfACommand_areShownAtOnce(TestEnvironment environment, S3Servers servers, @TempDir Path keys)
            throws Exception {
        try (PyKmip kms = PyKmip.startedIn(keys);
                Cluster cluster = Cluster.of(environment)) {
            cluster.inBucket("local", servers.minio()).withKeyAt(kms, "alice", "tidemark-prod");
            cluster.initRepositories("--without-recovery-key", "--create-keys");
            PostgresServer server = cluster.newServer(Map.of());
            server.start();
            cluster.backup(server);
            cluster.start("daemon", "--set=daemon.metrics=127.0.0.1:" + port);
            Cluster.await(
                    server,
                    () -> get("").contains("<h1>Cluster prod is protected</h1>"),
                    "the service has read the bucket");

            cluster.backup(server);

            assertThat(once(server, () -> get(""))).contains("<h1>Cluster prod is protected</h1>", "2 kept");
            assertThat(get("metrics")).containsPattern("tidemark_backups\\{.*} 2");

            cluster.run("rehearse", "--scratch", cluster.newDirectory("scratch").toString());

            assertThat(once(server, () -> cluster.run("daemon", "status").output()))
                    .startsWith("Cluster prod is protected.")
                    .containsPattern("\nprod +OK .* ago, passed ")
                    .containsSubsequence("\n\nCLUSTER ", "\n\ncluster prod\n", "backups   2, ", "\ndaemon  ");

            // The commands read this file too, so nothing is archived now.
            cluster.expectWarning("no setting compresion.level");
            Path file = cluster.directory().resolve("tidemark.yaml");
            String sound = Files.readString(file);
            Files.writeString(file, sound + "\ncompresion: { level: 1 }\n");
            Cluster.await(server, () -> get("").contains("has refused"), "the page shows the refused configuration");
            assertThat(get("")).contains("<h1>Cluster prod needs attention</h1>");
            Files.writeString(file, sound);
            Cluster.await(server, () -> get("").contains("<h1>Cluster prod is protected</h1>"), "the page is OK again");
        }
    }

    /** Returns the first answer that does not say that it is out of date. A slow machine may need more than one question for that. */
    private static String once(PostgresServer server, Supplier<String> question) {
        AtomicReference<String> answer = new AtomicReference<>();
        Cluster.await(
                server,
                () -> !answer.updateAndGet(before -> question.get()).contains("has changed, and is being read again"),
                "the service has read the change");
        return answer.get();
    }

    private String get(String path) {
        try (InputStream answer =
                URI.create("http://127.0.0.1:" + port + "/" + path).toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notServedYet) {
            return "";
        }
    }
}
