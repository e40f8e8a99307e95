package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class NetworkThreadsTest {
    private final NetworkThreads threads = new NetworkThreads();
    private final EventLoopGroup loops = newLoops();

    /** BlockHound would not let Netty's own kind of thread wait. */
    private static EventLoopGroup newLoops() {
        return new MultiThreadIoEventLoopGroup(1, Executors.defaultThreadFactory(), NioIoHandler.newFactory());
    }

    @AfterEach
    void end() throws Exception {
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
    }

    @Test
    void park_besideLoopsThatHaveEnded_takesAnIdleLoopOutOfNativeCode() throws Exception {
        EventLoopGroup ended = newLoops();
        ended.shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
        threads.add(ended);
        threads.add(loops);
        Thread loop = loops.submit(Thread::currentThread).get();

        threads.park();

        Future<?> later = loops.submit(() -> {});
        while (loop.getState() != Thread.State.WAITING && !later.isDone()) {
            loop.join(1);
        }
        assertThat(later).isNotDone();
        loop.interrupt();
    }

    @Test
    void park_leavesRemovedLoopsAlone() throws Exception {
        threads.add(loops);
        threads.remove(loops);

        threads.park();

        assertThat(loops.submit(() -> "it runs").get()).isEqualTo("it runs");
    }
}
