package io.tidemark.pipeline.archive.standby;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.conninfo.Conninfo;
import io.tidemark.pipeline.postgres.conninfo.HostAddress;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The settings of a standby, as its files and its command line have them now. The methods block. */
public final class StandbyConfiguration {
    private static final int PING_MILLIS = 1000;

    /** The message SSLRequest. A server answers it with one byte, before it asks who calls. */
    private static final long SSL_REQUEST = (8L << 32) | 80_877_103;

    private final Path dataDirectory;
    private final Map<String, String> settings;

    public StandbyConfiguration(Path dataDirectory) throws IOException {
        this.dataDirectory = dataDirectory;
        this.settings = ServerConfiguration.ofLastStart(dataDirectory);
    }

    /** Returns whether recovery ends at a target, and so leaves out later WAL on purpose. */
    public boolean hasRecoveryTarget() {
        return Stream.of("", "_lsn", "_name", "_time", "_xid")
                .anyMatch(kind ->
                        !settings.getOrDefault("recovery_target" + kind, "").isEmpty());
    }

    /** Returns whether replay may go on to a later timeline. */
    public boolean mayFollow(TimelineId timeline) {
        String wanted = settings.getOrDefault("recovery_target_timeline", "latest");
        return wanted.equals("latest") || wanted.equals(Long.toString(timeline.number()));
    }

    /** Returns whether the server can take a request for promotion between two calls, so that no call sees the file {@code promote}. */
    public boolean streamsOrDelays() {
        return !settings.getOrDefault("primary_conninfo", "").isEmpty()
                || settings.getOrDefault("recovery_min_apply_delay", "").matches(".*[1-9].*");
    }

    /** Returns whether the file exists with which PostgreSQL 15 can be promoted too. */
    public boolean hasTriggerFile() {
        String file = settings.getOrDefault("promote_trigger_file", "");
        return !file.isEmpty() && Files.exists(dataDirectory.resolve(file));
    }

    public PinnedRepositories pinned() {
        return new PinnedRepositories(settings.getOrDefault("restore_command", ""));
    }

    public static boolean isUnderPatroni(Path dataDirectory) {
        return Files.exists(dataDirectory.resolve("patroni.dynamic.json"));
    }

    /** Returns whether a server answers where {@code primary_conninfo} leads. As with {@code pg_isready}, no session begins. */
    public boolean primaryAnswers() {
        try {
            return Conninfo.hostsIn(settings.getOrDefault("primary_conninfo", "")).stream()
                    .anyMatch(StandbyConfiguration::answers);
        } catch (UsageError notUnderstood) {
            return false;
        }
    }

    private static boolean answers(HostAddress host) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            if (host.isSocket()) {
                SocketChannel.open(UnixDomainSocketAddress.of(host.socketPath()))
                        .close();
                return true;
            }
            socket.connect(
                    new InetSocketAddress(Objects.requireNonNullElse(host.hostaddr(), host.host()), host.port()),
                    PING_MILLIS);
            // A load balancer accepts connections for a dead server too.
            socket.setSoTimeout(PING_MILLIS);
            new DataOutputStream(socket.getOutputStream()).writeLong(SSL_REQUEST);
            return socket.getInputStream().read() >= 0;
        } catch (IOException away) {
            return false;
        }
    }
}
