package io.tidemark.sinks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.proxy.DirectHosts;
import io.tidemark.sinks.proxy.HttpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Debian's tinyproxy on loopback. It asks for a password, and notes each request. */
public final class Tinyproxy implements AutoCloseable {
    public static final String USER = "backup";
    public static final String PASSWORD = "password-of-a-test";

    private final Process process;
    private final Path log;
    private final int port;

    /** Skips the test if the program is not installed. */
    public Tinyproxy(Path directory) throws IOException, InterruptedException {
        Path program = Stream.of(System.getenv("PATH").split(":"))
                .map(place -> Path.of(place, "tinyproxy"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new TestAbortedException("needs: tinyproxy"));
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        log = directory.resolve("tinyproxy.log");
        Path settings = Files.writeString(directory.resolve("tinyproxy.conf"), """
    Listen 127.0.0.1
    Port %d
    Timeout 600
    MaxClients 200
    LogLevel Info
    BasicAuth %s %s
    """.formatted(port, USER, PASSWORD));
        process = new ProcessBuilder(program.toString(), "-d", "-c", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        while (!Files.readString(log).contains("Accepting connections")) {
            assertThat(process.waitFor(10, TimeUnit.MILLISECONDS))
                    .as(Files.readString(log))
                    .isFalse();
        }
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public HttpProxy with(String password, String... exceptions) {
        return new HttpProxy(
                "127.0.0.1",
                port,
                new HttpProxy.Login(USER, password),
                Stream.of(exceptions)
                        .map(text -> DirectHosts.parse(text).orElseThrow())
                        .toList());
    }

    /** Returns how many requests have asked for a port of this host. */
    public long requestsFor(int target) throws IOException {
        Pattern request = Pattern.compile("Request .*:" + target + "[/ ]");
        return Files.readAllLines(log).stream().filter(request.asPredicate()).count();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
