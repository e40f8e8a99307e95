package io.tidemark.pipeline.keys.vault;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.proxy.HttpProxyHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Sends one request over a new connection. Keys are fetched rarely, and a connection that was kept might have been cut in the
 * meantime.
 */
final class VaultExchange {
    private static final int MOST_HEADER_BYTES = 16_384;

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
            InetSocketAddress peer = new InetSocketAddress(address, proxy == null ? place.port() : proxy.port());
            HttpProxyHandler tunnel = proxy == null ? null : tunnel(proxy, peer);
            ChannelFuture connected = bootstrap(tunnel, answers)
                    .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()))
                    .connect(proxy == null ? peer : InetSocketAddress.createUnresolved(place.host(), place.port()));
            Channel channel = connected.channel();
            var unused = sink.onDispose(() -> close(channel));

            Function<Throwable, KeysFailed> away =
                    cause -> proxy == null ? unreachable(cause) : unreachable(proxy, cause);
            Runnable send = () -> then(channel.writeAndFlush(request.http()), () -> {}, away, answers);
            // The request is sent only after the server's certificate was checked.
            Runnable secure = tls == null
                    ? send
                    : () -> then(handshake(channel, tls), send, cause -> VaultTls.failure(place, tls, cause), answers);
            then(
                    connected,
                    tunnel == null ? secure : () -> then(tunnel.connectFuture(), secure, away, answers),
                    away,
                    answers);
        });
    }

    private static void then(
            Future<?> step, Runnable next, Function<Throwable, KeysFailed> failure, AnswerHandler answers) {
        step.addListener(done -> {
            if (done.isSuccess()) {
                next.run();
            } else {
                answers.fail(failure.apply(done.cause()));
            }
        });
    }

    private static HttpProxyHandler tunnel(HttpProxy proxy, InetSocketAddress address) {
        HttpProxy.Login login = proxy.login();
        HttpProxyHandler tunnel = login == null
                ? new HttpProxyHandler(address)
                : new HttpProxyHandler(address, login.user(), login.password());
        // The caller has a time limit for the whole exchange.
        tunnel.setConnectTimeoutMillis(0);
        return tunnel;
    }

    private Bootstrap bootstrap(@Nullable HttpProxyHandler tunnel, AnswerHandler answers) {
        return connecting
                .get()
                .disableResolver()
                .option(ChannelOption.ALLOCATOR, new WipingAllocator())
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (tunnel != null) {
                            channel.pipeline().addLast(tunnel);
                        }
                        channel.pipeline()
                                .addLast("http", new HttpRequestEncoder())
                                .addLast(new HttpResponseDecoder(
                                        new HttpDecoderConfig().setMaxHeaderSize(MOST_HEADER_BYTES)))
                                .addLast(new HttpObjectAggregator(AnswerHandler.MOST_BODY_BYTES), answers);
                    }
                });
    }

    private Future<Channel> handshake(Channel channel, KmipTls tls) {
        SslHandler handler = tls.newHandler(channel.alloc(), place.host(), place.port(), tasks);
        channel.pipeline().addBefore("http", "tls", handler);
        return handler.handshakeFuture();
    }

    private KeysFailed unreachable(HttpProxy proxy, Throwable cause) {
        return new KeysFailed(
                Reason.UNREACHABLE,
                "no connection to " + place.authority() + " through " + proxy + ": "
                        + SystemWords.of(cause)
                                .replaceFirst(".* => [^ ]+, ", "")
                                .replace("status:", "it answers with status")
                                .replaceAll("[^ -~]", "?"),
                HttpProxy.HINT,
                null);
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
