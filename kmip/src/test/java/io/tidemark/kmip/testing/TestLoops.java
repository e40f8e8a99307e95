package io.tidemark.kmip.testing;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Event loops for one test. */
public final class TestLoops {
    private static final int LINGER_SECONDS = 5;

    private TestLoops() {}

    public static EventLoopGroup open(int threads) {
        return refusing(threads, task -> false);
    }

    /** Returns loops that refuse some tasks, as a loop does that has just ended. */
    public static EventLoopGroup refusing(int threads, Predicate<Runnable> isRefused) {
        return new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory()) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... unused) {
                return new Closing(this, executor, handlers, isRefused);
            }
        };
    }

    /** Waits until the event loops and their connections have ended. */
    public static void end(EventLoopGroup loops) {
        loops.shutdownGracefully(0, LINGER_SECONDS, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Netty's own class (4.2.18) leaves connections open, and their buffers unreleased, if it is stopped while tasks run. */
    private static final class Closing extends SingleThreadIoEventLoop {
        private final Predicate<Runnable> isRefused;

        Closing(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers, Predicate<Runnable> isRefused) {
            super(group, executor, handlers);
            this.isRefused = isRefused;
        }

        @Override
        protected void addTask(Runnable task) {
            if (isRefused.test(task)) {
                reject();
            }
            super.addTask(task);
        }

        @Override
        protected boolean confirmShutdown() {
            if (isShuttingDown()) {
                ioHandler().prepareToDestroy();
            }
            return super.confirmShutdown();
        }
    }
}
