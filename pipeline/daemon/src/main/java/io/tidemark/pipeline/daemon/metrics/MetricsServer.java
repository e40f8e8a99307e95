package io.tidemark.pipeline.daemon.metrics;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.search.page.RecoveryPage;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * Serves {@code /metrics}, {@code /health} and a page for people by HTTP, on one thread of its own. Each call has ten seconds,
 * and the number of calls at a time is limited. So a caller that misbehaves can only disturb other callers.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing a connection or a thread fails
final class MetricsServer {
    private static final Duration CALL = Duration.ofSeconds(10);
    private static final Duration AGAIN = Duration.ofMinutes(1);
    private static final int MOST_CALLERS = 16;
    private static final int MAX_LINE = 4096;
    private static final int MAX_HEADERS = 16_384;
    private static final int CHUNK = 8192;

    private final InetSocketAddress address;
    private final HostMetrics metrics;
    private final EventLog events;
    private final Scheduler timer;
    private final Duration call;
    /** Read from the program's files now, so that the thread that answers does not have to read them. */
    private final String pagePolicy = RecoveryPage.policy();

    /** @param timer for the pause before an address that is in use is tried again */
    MetricsServer(InetSocketAddress address, HostMetrics metrics, EventLog events, Scheduler timer) {
        this(address, metrics, events, timer, CALL);
    }

    MetricsServer(InetSocketAddress address, HostMetrics metrics, EventLog events, Scheduler timer, Duration call) {
        this.address = address;
        this.metrics = metrics;
        this.events = events;
        this.timer = timer;
        this.call = call;
    }

    /**
     * Serves until it is cancelled. Never fails: if the address is in use, this is reported once, and tried again each minute.
     */
    Mono<Void> run() {
        AtomicBoolean told = new AtomicBoolean();
        return Mono.usingWhen(
                Mono.fromSupplier(() -> new MultiThreadIoEventLoopGroup(
                        1, new DefaultThreadFactory("metrics", /* daemon= */ true), NioIoHandler.newFactory())),
                threads -> serving(threads)
                        .doOnError(why -> {
                            if (!told.getAndSet(true)) {
                                events.report(Event.of(MetricsEvent.NOT_SERVED)
                                        .with("address", shown(address))
                                        .because(why));
                            }
                        })
                        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, AGAIN).scheduler(timer)),
                threads -> Mono.fromRunnable(() -> threads.shutdownGracefully(0, 1, TimeUnit.SECONDS)));
    }

    private Mono<Void> serving(MultiThreadIoEventLoopGroup threads) {
        AtomicInteger callers = new AtomicInteger();
        Exposition exposition = new Exposition();
        ServerBootstrap server = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel caller) {
                        if (callers.incrementAndGet() > MOST_CALLERS) {
                            caller.close();
                        }
                        var deadline = caller.eventLoop()
                                .schedule(() -> caller.close(), call.toMillis(), TimeUnit.MILLISECONDS);
                        caller.closeFuture().addListener(closed -> {
                            callers.decrementAndGet();
                            deadline.cancel(false);
                        });
                        caller.pipeline()
                                .addLast(new HttpServerCodec(MAX_LINE, MAX_HEADERS, CHUNK))
                                .addLast(new MetricsCall(metrics, exposition, pagePolicy));
                    }
                });
        AtomicBoolean over = new AtomicBoolean();
        return Mono.using(
                () -> server.bind(address),
                bound -> Mono.create(sink -> bound.addListener(done -> {
                    if (done.isSuccess()) {
                        InetSocketAddress here =
                                (InetSocketAddress) bound.channel().localAddress();
                        events.report(Event.of(MetricsEvent.SERVED).with("address", shown(here)));
                    } else if (!over.get()) {
                        sink.error(done.cause());
                    }
                })),
                bound -> {
                    over.set(true);
                    bound.channel().close();
                });
    }

    private static String shown(InetSocketAddress address) {
        return address.getHostString() + ":" + address.getPort();
    }
}
