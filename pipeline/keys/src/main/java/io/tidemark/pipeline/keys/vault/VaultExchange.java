package io.tidemark.pipeline.keys.vault;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/**
 * Sends one request over a new connection. Keys are fetched rarely, and a connection that was kept might have been cut in the
 * meantime. The buffers are not pooled, so that memory that held a key is not used for something else.
 */
final class VaultExchange {
    private static final int MOST_LINE_BYTES = 4096;
    private static final int MOST_HEADER_BYTES = 16_384;
    private static final int MOST_CHUNK_BYTES = 8192;

    private final Supplier<Bootstrap> connecting;
    private final VaultPlace place;
    private final Executor tasks;

    /** @param tasks runs the checks of certificates and the key exchange */
    VaultExchange(Supplier<Bootstrap> connecting, VaultPlace place, Executor tasks) {
        this.connecting = connecting;
        this.place = place;
        this.tasks = tasks;
    }

    /**
     * Returns the answer, which is given. Fails with {@code KeysFailed} and the reason {@code UNREACHABLE}, {@code UNTRUSTED}
     * or {@code UNUSABLE}. A cancel closes the connection.
     *
     * @param request lent until the end
     * @param tls null for http
     * @param proxy null if the address is that of Vault itself. Only with TLS
     * @param connectTimeout for this address
     */
    Mono<VaultAnswer> run(
            VaultRequest request,
            InetAddress address,
            @Nullable KmipTls tls,
            @Nullable HttpProxy proxy,
            Duration connectTimeout) {
        return Mono.create(sink -> {
            AnswerHandler answers = new AnswerHandler(place.authority(), sink);
            Consumer<Channel> handlers = proxy == null || tls == null
                    ? channel -> addHandlers(channel, tls, answers)
                    : channel -> channel.pipeline().addLast(new ProxyTunnel(proxy, place, sink::error, () -> {
                        addHandlers(channel, tls, answers);
                        begin(channel, tls, request, sink);
                    }));
            ChannelFuture connected = bootstrap(handlers)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()))
                    .connect(new InetSocketAddress(address, proxy == null ? place.port() : proxy.port()));
            MonoSink<VaultAnswer> closing = sink.onDispose(() -> close(connected.channel()));
            connected.addListener(done -> {
                if (!done.isSuccess()) {
                    closing.error(
                            proxy == null
                                    ? unreachable(done.cause())
                                    : ProxyTunnel.failure(proxy, place, SystemWords.of(done.cause())));
                } else if (tls == null) {
                    send(connected.channel(), request, closing);
                } else if (proxy == null) {
                    begin(connected.channel(), tls, request, closing);
                }
            });
        });
    }

    private Bootstrap bootstrap(Consumer<Channel> handlers) {
        return connecting
                .get()
                .option(ChannelOption.ALLOCATOR, UnpooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        handlers.accept(channel);
                    }
                });
    }

    /** Handlers in order: TLS, HTTP, the answer. */
    private void addHandlers(Channel channel, @Nullable KmipTls tls, AnswerHandler answers) {
        if (tls != null) {
            channel.pipeline().addLast("tls", tls.newHandler(channel.alloc(), place.host(), place.port(), tasks));
        }
        channel.pipeline()
                .addLast("http", new HttpResponseDecoder(MOST_LINE_BYTES, MOST_HEADER_BYTES, MOST_CHUNK_BYTES))
                .addLast("answer", answers);
    }

    /** Sends the request only after the server's certificate was checked. */
    private void begin(Channel channel, KmipTls tls, VaultRequest request, MonoSink<VaultAnswer> sink) {
        channel.pipeline().get(SslHandler.class).handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                send(channel, request, sink);
            } else {
                sink.error(VaultTls.failure(place, tls, done.cause()));
            }
        });
    }

    private void send(Channel channel, VaultRequest request, MonoSink<VaultAnswer> sink) {
        ByteBuf out = request.encode(channel.alloc());
        out.retain();
        channel.writeAndFlush(out).addListener(done -> {
            VaultRequest.wipe(out);
            out.release();
            if (!done.isSuccess()) {
                sink.error(unreachable(done.cause()));
            }
        });
    }

    private KeysFailed unreachable(Throwable cause) {
        return new KeysFailed(
                Reason.UNREACHABLE,
                "no connection to " + place.authority() + ": "
                        + Objects.requireNonNullElse(cause.getMessage(), cause.toString()),
                "check that Vault is running and listens there, and that no firewall blocks it",
                cause);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failed close needs no further work
    private static void close(ChannelOutboundInvoker channel) {
        channel.close();
    }
}
