package io.tidemark.pipeline.postgres.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Promise;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.conninfo.KeepAlive;
import io.tidemark.pipeline.postgres.message.BackendMessage.BackendKeyData;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** Opens connections to one address, with TLS if that is wanted. Opens a second one to cancel what the first is doing. */
public final class PostgresDialer {
    /** Maximum length of one read, and so of the data that wait for a slow subscriber. */
    static final int READ_BYTES = 64 << 10;

    private static final String UNTIL_READY = "until ready";
    private static final Duration CANCEL_TIME = Duration.ofSeconds(5);

    private final EventLoops loops;
    private final SocketAddress address;
    private final String where;
    private final KeepAlive keepAlive;
    private final Duration timeout;
    private final @Nullable TlsClient tls;

    private PostgresDialer(
            EventLoops loops,
            SocketAddress address,
            String where,
            KeepAlive keepAlive,
            Duration timeout,
            @Nullable TlsClient tls) {
        this.loops = loops;
        this.address = address;
        this.where = where;
        this.keepAlive = keepAlive;
        this.timeout = timeout;
        this.tls = tls;
    }

    /**
     * @param where name of the server, for messages
     * @param timeout time limit until the session has started
     */
    public static PostgresDialer tcp(
            EventLoops loops,
            InetAddress address,
            int port,
            String where,
            KeepAlive keepAlive,
            Duration timeout,
            @Nullable TlsClient tls) {
        return new PostgresDialer(loops, new InetSocketAddress(address, port), where, keepAlive, timeout, tls);
    }

    /** @param timeout time limit until the session has started */
    public static PostgresDialer unix(EventLoops loops, String path, Duration timeout) {
        return new PostgresDialer(loops, loops.unixAddress(path), path, KeepAlive.SYSTEM, timeout, null);
    }

    /**
     * Opens a connection. Nothing but TLS has been exchanged over it. It is closed again if the subscriber has cancelled
     * meanwhile.
     *
     * @param accepted runs when the other side has accepted the connection, which is before TLS
     */
    public Mono<Wire> dial(Runnable accepted) {
        return Mono.create(sink -> {
            EventLoop loop = loops.next();
            long deadline = loop.ticker().nanoTime() + timeout.toNanos();
            Promise<Channel> ready = open(loop, timeout, accepted);
            MonoSink<Wire> cancellable = sink.onCancel(() -> {
                if (!ready.cancel(false) && ready.isSuccess()) {
                    ChannelClosing.begin(ready.getNow());
                }
            });
            ready.addListener(done -> {
                if (done.isSuccess() && !ready.getNow().isActive()) {
                    // This listener may be added late. A session on a closed channel would never hear of its end.
                    cancellable.error(unreachable(new IOException("the other side has closed it at once")));
                } else if (done.isSuccess()) {
                    cancellable.success(wire(ready.getNow(), deadline));
                } else if (!done.isCancelled()) {
                    cancellable.error(done.cause());
                }
            });
        });
    }

    private Promise<Channel> open(EventLoop loop, Duration within, Runnable accepted) {
        Promise<Channel> ready = loop.newPromise();
        ChannelFuture connected = bootstrap()
                .group(loop)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tls != null) {
                            channel.pipeline().addLast("request for tls", new TlsNegotiation(where, tls, ready));
                        }
                        channel.pipeline().addLast(UNTIL_READY, new UntilClosed());
                    }
                })
                .connect(address);
        connected.addListener(done -> {
            if (!done.isSuccess()) {
                ready.tryFailure(unreachable(done.cause()));
                return;
            }
            accepted.run();
            if (tls == null) {
                ready.trySuccess(connected.channel());
            }
        });
        Future<?> alarm = loop.schedule(
                () -> ready.tryFailure(SessionHandler.tooSlow(where, within)), within.toNanos(), TimeUnit.NANOSECONDS);
        ready.addListener(done -> {
            alarm.cancel(false);
            if (!done.isSuccess()) {
                ChannelClosing.begin(connected.channel());
            }
        });
        return ready;
    }

    private Bootstrap bootstrap() {
        boolean tcp = address instanceof InetSocketAddress;
        Bootstrap bootstrap = tcp ? loops.tcp() : loops.unix();
        if (tcp) {
            TcpOptions.set(bootstrap, loops.transport(), keepAlive);
        }
        return bootstrap
                .option(ChannelOption.AUTO_READ, false)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1));
    }

    private PostgresFailed unreachable(Throwable cause) {
        String reason = cause instanceof FileNotFoundException
                ? "there is no such socket"
                : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        return new PostgresFailed(
                "no connection to " + where + ": " + reason,
                address instanceof InetSocketAddress
                        ? "check that the server is running and listens there (listen_addresses, port), and that no firewall blocks it"
                        : "check that the server runs, and has its socket there (unix_socket_directories, port)",
                cause);
    }

    /** Adds the handlers in their order: TLS, messages, session. */
    private Wire wire(Channel channel, long deadline) {
        SessionHandler session = new SessionHandler(
                channel.eventLoop(), where, timeout, deadline, (key, then) -> cancel(channel.eventLoop(), key, then));
        channel.pipeline()
                .addLast("messages", new MessageDecoder(where))
                .addLast("session", session)
                .remove(UNTIL_READY);
        return new Wire(channel, session, where, security(channel));
    }

    private Security security(Channel channel) {
        boolean local = !(address instanceof InetSocketAddress inet)
                || inet.getAddress().isLoopbackAddress();
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (tls == null || handler == null) {
            return new Security(local ? Security.Protection.LOCAL : Security.Protection.PLAIN, null);
        }
        try {
            X509Certificate certificate =
                    (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
            return new Security(local ? Security.Protection.LOCAL : tls.protection(), certificate);
        } catch (SSLPeerUnverifiedException e) {
            throw new IllegalStateException("a handshake without a certificate", e);
        }
    }

    /** The server answers a CancelRequest by closing the connection, whether there was something to cancel or not. */
    private void cancel(EventLoop loop, BackendKeyData key, Runnable then) {
        Promise<Channel> ready = open(loop, CANCEL_TIME, () -> {});
        ready.addListener(done -> {
            if (!done.isSuccess()) {
                then.run();
                return;
            }
            Channel channel = ready.getNow();
            Future<?> alarm =
                    loop.schedule(() -> ChannelClosing.begin(channel), CANCEL_TIME.toSeconds(), TimeUnit.SECONDS);
            channel.closeFuture().addListener(closed -> {
                alarm.cancel(false);
                then.run();
            });
            channel.writeAndFlush(
                            new FrontendMessage.CancelRequest(key.processId(), key.secret()).encode(channel.alloc()))
                    .addListener(written -> channel.read());
        });
    }

    /**
     * Waits until the server closes the connection. Nothing may arrive before a session begins, or after a CancelRequest.
     * Errors are reported elsewhere.
     */
    private static final class UntilClosed extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
            ChannelClosing.begin(context);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ChannelClosing.begin(context);
        }
    }
}
