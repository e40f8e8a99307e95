package io.tidemark.pipeline.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.sinks.testing.ManualTimer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Schedulers;

/** A small server on this host's own address. It must answer Prometheus, and must withstand callers that misbehave. */
@Timeout(120)
final class MetricsServerTest {
    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final ManualTimer timer = new ManualTimer();
    private final HostMetrics metrics = new HostMetrics(
            HostMetrics.Range.EVERYTHING, Clock.fixed(Standings.NOW, ZoneOffset.UTC), Schedulers.immediate());
    private final Disposable.Composite running = Disposables.composite();

    @AfterEach
    void stop() {
        running.dispose();
    }

    private void start(int port, Duration call) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        running.add(new MetricsServer(address, metrics, events::add, timer, call)
                .run()
                .subscribe());
    }

    private String told() throws InterruptedException {
        Event event = events.poll(20, TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        return event.kind().code() + " " + event.fields().get(0).value();
    }

    private int port() throws InterruptedException {
        String served = told();
        assertThat(served).startsWith("TM-MET-002 ");
        return Integer.parseInt(served.substring(served.lastIndexOf(':') + 1));
    }

    private static String call(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            try (InputStream answer = socket.getInputStream()) {
                return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    private static String get(int port, String path, String more) throws IOException {
        return call(port, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + more + "\r\n");
    }

    @Test
    void prometheus_getsTheRequestedFormat() throws Exception {
        start(0, Duration.ofSeconds(60));
        int port = port();

        assertThat(get(port, "/metrics", ""))
                .startsWith("HTTP/1.1 200 OK")
                .contains("content-type: text/plain; version=0.0.4")
                .contains("process_start_time_seconds 1.7");
        assertThat(get(port, "/metrics?x=1", "Accept: application/openmetrics-text;version=1.0.0\r\n"))
                .contains("content-type: application/openmetrics-text")
                .endsWith("# EOF\n");
        assertThat(get(port, "/health", "")).startsWith("HTTP/1.1 200 OK").endsWith("\r\n\r\nok\n");
    }

    @Test
    void otherRequests_areRefused() throws Exception {
        start(0, Duration.ofSeconds(60));
        int port = port();

        assertThat(get(port, "/etc/passwd", "")).startsWith("HTTP/1.1 404");
        assertThat(call(port, "POST /metrics HTTP/1.1\r\ncontent-length: 3\r\n\r\nabc"))
                .startsWith("HTTP/1.1 405")
                .contains("allow: GET");
        assertThat(get(port, "/metrics", "X: " + "x".repeat(20_000) + "\r\n")).startsWith("HTTP/1.1 400");
    }

    @Test
    void page_isForBrowsersOnThisHost_andChangesNothing() throws Exception {
        start(0, Duration.ofSeconds(60));
        int port = port();

        String page = get(port, "/", "");
        assertThat(page)
                .startsWith("HTTP/1.1 200 OK")
                .contains("content-type: text/html; charset=utf-8")
                .contains("cache-control: no-store")
                .contains("content-security-policy: default-src 'none'; ", "frame-ancestors 'none'")
                .contains("x-content-type-options: nosniff", "cross-origin-resource-policy: same-origin")
                .contains("No cluster is configured")
                .endsWith("</html>\n");
        assertThat(call(port, "HEAD / HTTP/1.1\r\nHost: 127.0.0.1:" + port + "\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK")
                .endsWith("\r\n\r\n");
        assertThat(call(port, "POST / HTTP/1.1\r\nHost: localhost\r\ncontent-length: 0\r\n\r\n"))
                .startsWith("HTTP/1.1 405")
                .contains("allow: GET, HEAD");
    }

    /**
     * A hostile web site can let its name lead to this host's address, and would then read the page through the browser of a
     * local user.
     */
    @Test
    void page_underAnotherName_isRefused() throws Exception {
        start(0, Duration.ofSeconds(60));
        int port = port();

        for (String host : new String[] {
            "Host: example.org",
            "Host: localhost.example.org",
            "Host: 127.0.0.1.example.org",
            "Host: ",
            "X: y",
            "Host: [::1"
        }) {
            assertThat(call(port, "GET / HTTP/1.1\r\n" + host + "\r\n\r\n"))
                    .as(host)
                    .startsWith("HTTP/1.1 403")
                    .doesNotContain("<html");
        }
        for (String host : new String[] {"localhost:8080", "LOCALHOST", "127.0.0.2", "[::1]:9797"}) {
            assertThat(call(port, "GET / HTTP/1.1\r\nHost: " + host + "\r\n\r\n"))
                    .as(host)
                    .startsWith("HTTP/1.1 200");
        }
        // Prometheus may use any name for the host.
        assertThat(call(port, "GET /metrics HTTP/1.1\r\nHost: db1.example.org\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void callerThatSendsNoRequest_isDisconnected() throws Exception {
        start(0, Duration.ofMillis(100));

        assertThat(call(port(), "GET /met")).isEmpty();
    }

    @Test
    void addressInUse_isReportedOnce_andServedWhenItIsFree() throws Exception {
        int port;
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = other.getLocalPort();
            start(port, Duration.ofSeconds(60));
            assertThat(told()).startsWith("TM-MET-001 ").endsWith(":" + port);
        }
        Event served = null;
        while (served == null) {
            timer.advanceTimeBy(Duration.ofMinutes(1));
            served = events.poll(10, TimeUnit.MILLISECONDS);
        }

        assertThat(served.kind().code()).isEqualTo("TM-MET-002");
        assertThat(get(port, "/health", "")).endsWith("ok\n");
    }
}
