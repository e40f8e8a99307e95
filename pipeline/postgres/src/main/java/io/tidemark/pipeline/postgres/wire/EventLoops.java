package io.tidemark.pipeline.postgres.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.tidemark.pipeline.base.failure.UsageError;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Mono;

/**
 * Netty's threads for connections to PostgreSQL and to key servers. Uses epoll if its native library is available, otherwise
 * NIO.
 */
public final class EventLoops {
    private static final int LINGER_SECONDS = 5;

    private final Transport transport;
    private final EventLoopGroup group;

    /** How Netty accesses sockets. */
    enum Transport {
        EPOLL,
        NIO
    }

    private EventLoops(Transport transport, EventLoopGroup group) {
        this.transport = transport;
        this.group = group;
    }

    /** Prepares the threads, which start with the first connection. Blocks to load a native library, once a process. */
    public static EventLoops open(int threads) {
        return open(threads, Epoll.isAvailable() ? Transport.EPOLL : Transport.NIO);
    }

    static EventLoops open(int threads, Transport transport) {
        IoHandlerFactory factory = switch (transport) {
            case EPOLL -> EpollIoHandler.newFactory();
            case NIO -> NioIoHandler.newFactory();
        };
        return new EventLoops(
                transport,
                new MultiThreadIoEventLoopGroup(
                        threads, new DefaultThreadFactory("connections", /* daemon= */ true), factory) {
                    @Override
                    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
                        return new ClosingEventLoop(this, executor, handlers);
                    }
                });
    }

    /**
     * Closes its connections when it ends. Netty's own event loop (4.2.18) leaves them open and their buffers allocated if it
     * is told to end while tasks are running.
     */
    private static final class ClosingEventLoop extends SingleThreadIoEventLoop {
        ClosingEventLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers) {
            super(group, executor, handlers);
        }

        @Override
        protected boolean confirmShutdown() {
            if (isShuttingDown()) {
                ioHandler().prepareToDestroy();
            }
            return super.confirmShutdown();
        }
    }

    Transport transport() {
        return transport;
    }

    /** Returns a bootstrap for a TCP connection on these threads. The caller looks up names, because that blocks. */
    public Bootstrap connecting() {
        return tcp().group(group);
    }

    /** Returns the threads, which the caller must not end. */
    public EventLoopGroup group() {
        return group;
    }

    EventLoop next() {
        return group.next();
    }

    Bootstrap tcp() {
        return new Bootstrap()
                .channel(
                        switch (transport) {
                            case EPOLL -> EpollSocketChannel.class;
                            case NIO -> NioSocketChannel.class;
                        })
                .disableResolver();
    }

    Bootstrap unix() {
        return new Bootstrap()
                .channel(
                        switch (transport) {
                            case EPOLL -> EpollDomainSocketChannel.class;
                            case NIO -> NioDomainSocketChannel.class;
                        })
                .disableResolver();
    }

    /** @param path a file, or {@code @…} for a name in Linux' abstract namespace, which Java's own sockets do not support */
    SocketAddress unixAddress(String path) {
        return switch (transport) {
            case EPOLL -> new DomainSocketAddress(path.startsWith("@") ? "\0" + path.substring(1) : path);
            case NIO -> {
                if (path.startsWith("@")) {
                    throw new UsageError("abstract socket " + path + ": without Netty's native library there are none");
                }
                yield UnixDomainSocketAddress.of(path);
            }
        };
    }

    /**
     * Ends the threads. All of them first run the tasks that they already have, because a task that closes a connection may
     * need another loop, for example to cancel a timer. Later work has {@value #LINGER_SECONDS} seconds to finish.
     */
    public Mono<Void> close() {
        Mono<Void> earlier = Mono.empty();
        for (EventExecutor loop : group) {
            earlier = earlier.then(earlierTasks(loop));
        }
        return earlier.then(Mono.create(sink ->
                group.shutdownGracefully(0, LINGER_SECONDS, TimeUnit.SECONDS).addListener(ended -> sink.success())));
    }

    /** Completes when the loop has run the tasks that it has now, or if it has ended. */
    private static Mono<Void> earlierTasks(EventExecutor loop) {
        return Mono.<Void>create(sink -> loop.execute(sink::success)).onErrorComplete(RejectedExecutionException.class);
    }
}
