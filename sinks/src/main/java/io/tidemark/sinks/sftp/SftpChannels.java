package io.tidemark.sinks.sftp;

import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The channels of one SSH connection. The first operation connects, and so does the first one after the connection was lost.
 *
 * <p>OpenSSH runs one process for each channel, which does one request after the other and has at most 2 MiB under way. So more channels
 * are opened while operations overlap: an fsync then does not hold up all others, and a long distance costs less.
 */
final class SftpChannels {

    /** OpenSSH allows 10 by default (MaxSessions). */
    private static final int MOST = 8;

    private final String server;
    private final Supplier<SshSession> login;
    private final List<SftpChannel> channels = new ArrayList<>();
    private @Nullable SshSession session;
    private @Nullable CompletableFuture<Supplier<SftpChannel>> opening;
    private int most = MOST;
    private boolean closed;

    /** @param login blocks, and throws a {@link StoreException} */
    SftpChannels(String server, Supplier<SshSession> login) {
        this.server = server;
        this.login = login;
    }

    /** Runs one operation on the channel that has the least to do. */
    <T> Flux<T> use(Function<SftpChannel, Publisher<T>> operation) {
        return Mono.fromFuture(this::leastBusy, /* suppressCancel= */ true)
                .map(Supplier::get)
                .flatMapMany(channel -> {
                    channel.users().incrementAndGet();
                    return Flux.defer(() -> operation.apply(channel))
                            .doFinally(end -> channel.users().decrementAndGet());
                });
    }

    /** The result never fails, because its caller may have cancelled. Instead, its supplier throws. */
    private synchronized CompletableFuture<Supplier<SftpChannel>> leastBusy() {
        channels.removeIf(SftpChannel::hasEnded);
        SftpChannel best = channels.stream()
                .min(Comparator.comparingInt(SftpChannel::load))
                .orElse(null);
        if (best != null && (best.users().get() == 0 || channels.size() >= most)) {
            return CompletableFuture.completedFuture(() -> best);
        }
        CompletableFuture<Supplier<SftpChannel>> next = opening;
        if (next == null) {
            CompletableFuture<Supplier<SftpChannel>> result = new CompletableFuture<>();
            SshSession usable = best == null ? null : session;
            SftpChannel.thread("sftp-connect", () -> result.complete(opened(usable)))
                    .start();
            opening = result;
            next = result;
        }
        return best == null ? next : CompletableFuture.completedFuture(() -> best);
    }

    /** @param usable null if a new connection is needed */
    private Supplier<SftpChannel> opened(@Nullable SshSession usable) {
        SftpChannel channel = null;
        try {
            SftpChannel made = SftpChannel.open(usable == null ? connected() : usable);
            channel = made;
            return () -> made;
        } catch (IOException | RuntimeException | LinkageError e) {
            if (usable == null) {
                replace(null);
            }
            return () -> {
                throw e instanceof StoreException known
                        ? known
                        : new StoreUnavailable("start SFTP at " + server + ": " + e.getMessage(), e);
            };
        } finally {
            finished(channel);
        }
    }

    private SshSession connected() throws IOException {
        replace(null);
        requireOpen();
        SshSession made = login.get();
        replace(made);
        requireOpen();
        return made;
    }

    private synchronized void finished(@Nullable SftpChannel channel) {
        opening = null;
        if (channel != null) {
            channels.add(channel);
        } else {
            // The server allows no more channels on this connection.
            most = Math.max(1, channels.size());
        }
    }

    private void replace(@Nullable SshSession next) {
        SshSession old;
        synchronized (this) {
            old = session;
            session = next;
            most = MOST;
        }
        if (old != null) {
            old.close();
        }
    }

    private synchronized void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("this process has closed its connection");
        }
    }

    /** Ends the connection for good. Blocks. */
    void close() {
        synchronized (this) {
            closed = true;
        }
        replace(null);
    }
}
