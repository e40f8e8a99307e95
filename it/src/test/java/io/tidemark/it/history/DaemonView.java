package io.tidemark.it.history;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the daemon shows of the first repository.
 *
 * @param page the section of the page, as HTML
 */
record DaemonView(String metrics, String page) {
    private static final String SECTION = "<section class=\"repository\">";

    /** A running daemon reads a repository only every few minutes, so this starts a new one, and waits for its first reading. */
    static DaemonView of(Production production) throws IOException {
        int port = ChildServer.freePort();
        production.restartDaemon(port);
        try {
            Cluster.await(production.server(), () -> at(port).isRead(), "the daemon has read the repository");
        } catch (AssertionError late) {
            throw new AssertionError(
                    "the daemon has not read the repository:\n"
                            + production.cluster().run("daemon", "status").said(),
                    late);
        }
        return at(port);
    }

    private static DaemonView at(int port) {
        String metrics = get(port, "/metrics");
        return new DaemonView(
                metrics,
                Stream.of(get(port, "/").split(SECTION))
                        .skip(1)
                        .filter(section -> section.contains("<bdi>first</bdi>"))
                        .findFirst()
                        .orElse(""));
    }

    /** Returns an empty text while the daemon does not listen yet. */
    private static String get(int port, String path) {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return "";
        }
    }

    private boolean isRead() {
        return metric("survey_last_timestamp_seconds").isPresent() && page.contains(", read on ");
    }

    /** @param name without {@code tidemark_} */
    Optional<Double> metric(String name) {
        return metrics.lines()
                .filter(line -> line.startsWith("tidemark_" + name + "{") && line.contains("repository=\"first\""))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst();
    }

    /** Returns a metric that is a time. It has whole milliseconds. */
    Optional<Instant> time(String name) {
        return metric(name + "_timestamp_seconds").map(seconds -> Instant.ofEpochMilli(Math.round(seconds * 1000)));
    }
}
