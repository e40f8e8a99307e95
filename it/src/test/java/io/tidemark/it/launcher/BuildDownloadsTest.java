package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tidemark.pipeline.demo.servers.SearchPath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs Maven with the options of {@code .mvn/maven.config} and an empty cache, against a repository that stops answering. */
final class BuildDownloadsTest {
    private static final String PARENT =
            "<groupId>example</groupId><artifactId>parent</artifactId><version>1</version>";

    @TempDir
    private Path directory;

    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void download_withoutAnAnswer_isTriedAgain() throws Exception {
        Launch.Ended ended = build(1);

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(requests).hasValue(2);
    }

    @Test
    void download_thatIsNeverAnswered_failsWithItsName() throws Exception {
        Launch.Ended ended = build(Integer.MAX_VALUE);

        assertThat(ended.code()).isOne();
        assertThat(ended.said()).contains("example:parent:pom:1", "timed out");
    }

    /** Modules that are built side by side download the same files. Maven 3.8 would wait half an hour for such a lock. */
    @Test
    void download_waitsForNoOtherOne() throws Exception {
        Path lock = Files.createDirectories(directory.resolve("cache/example/parent/1"))
                .resolve("parent-1.pom.part.lock");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock held = channel.lock()) {
            Launch.Ended ended = build(0);

            assertThat(ended.code()).as(ended.said()).isZero();
        }
    }

    private Launch.Ended build(int unanswered) throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            if (!exchange.getRequestURI().getPath().endsWith(".pom")) {
                exchange.sendResponseHeaders(404, -1);
                exchange.close();
            } else if (requests.incrementAndGet() > unanswered) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(project(PARENT).getBytes(StandardCharsets.UTF_8));
                exchange.close();
            }
        });
        server.start();
        try {
            Files.writeString(
                    directory.resolve("pom.xml"),
                    project("<parent>" + PARENT + "<relativePath/></parent><artifactId>child</artifactId>"));
            Files.writeString(
                    directory.resolve("settings.xml"),
                    "<settings><localRepository>" + directory.resolve("cache")
                            + "</localRepository><mirrors><mirror><id>test</id>"
                            + "<mirrorOf>*</mirrorOf><url>http://127.0.0.1:"
                            + server.getAddress().getPort() + "</url></mirror></mirrors></settings>");
            // Only the time limits are shorter than in the real build.
            Files.writeString(
                    Files.createDirectory(directory.resolve(".mvn")).resolve("maven.config"),
                    Files.readString(Installation.sourceTree().resolve(".mvn/maven.config"))
                            .replace("=90000", "=3000"));
            return Launch.of(
                            SearchPath.find("mvn").orElseThrow(),
                            "-B",
                            "-s",
                            "settings.xml",
                            "-gs",
                            "settings.xml",
                            "validate")
                    .with("JAVA_HOME", System.getProperty("java.home"))
                    .with("PROJECT", directory.toString())
                    .through("cd \"$PROJECT\" && exec \"$@\"")
                    .run();
        } finally {
            server.stop(0);
        }
    }

    private static String project(String content) {
        return "<project><modelVersion>4.0.0</modelVersion>" + content + "<packaging>pom</packaging></project>";
    }
}
