package io.tidemark.pipeline.postgres.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EventLoopsTest {
    private static final int PATIENCE_SECONDS = 20;

    @Test
    void close_endsNoLoopBeforeTheEarlierTasksOfAllHaveRun() {
        EventLoops loops = EventLoops.open(2);
        EventLoop slow = loops.next();
        EventLoop other = loops.next();
        CompletableFuture<String> handedOver = new CompletableFuture<>();
        slow.execute(() -> {
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500);
            while (!other.isShutdown() && System.nanoTime() - until < 0) {
                // An event loop must not sleep.
            }
            other.execute(() -> handedOver.complete("ran"));
        });

        loops.close().block(Duration.ofSeconds(PATIENCE_SECONDS));

        assertThat(handedOver).isCompleted();
        assertThat(loops.group().isTerminated()).isTrue();
        loops.close().block(Duration.ofSeconds(PATIENCE_SECONDS));
    }

    @ParameterizedTest
    @EnumSource(EventLoops.Transport.class)
    void close_askedForByATaskOfTheLoop_closesItsConnections(EventLoops.Transport transport) throws IOException {
        EventLoops loops = EventLoops.open(1, transport);
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel connection = loops.connecting()
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(server.getLocalSocketAddress())
                    .syncUninterruptibly()
                    .channel();

            loops.next().execute(() -> {
                var unused = loops.close().subscribe();
            });

            assertThat(loops.group().terminationFuture().awaitUninterruptibly(PATIENCE_SECONDS, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(connection.isOpen()).isFalse();
            assertThat(connection.isRegistered()).as("and it was told so").isFalse();
        }
    }
}
