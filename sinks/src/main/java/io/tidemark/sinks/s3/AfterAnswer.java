package io.tidemark.sinks.s3;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import reactor.core.scheduler.Scheduler;

/**
 * Completes requests on the file scheduler, after the event loop has finished with the answer. If an error answer were passed
 * on directly, our code would cancel the response before the HTTP client has seen its end. The client would then close the
 * connection, although the pool may have given it to the next request already.
 *
 * <p>Measured with SDK 2.57.8: after 300 HEAD requests for missing keys, 6 of the following requests failed. If only the thread
 * was changed, but without waiting for the event loop, 1 failed. With this class, none failed.
 */
final class AfterAnswer implements Executor {
    private final EventLoopGroup loops;
    private final Scheduler scheduler;

    AfterAnswer(EventLoopGroup loops, Scheduler scheduler) {
        this.loops = loops;
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable completion) {
        for (EventExecutor loop : loops) {
            if (loop.inEventLoop()) {
                loop.execute(() -> handOver(completion));
                return;
            }
        }
        handOver(completion);
    }

    private void handOver(Runnable completion) {
        try {
            scheduler.schedule(completion);
        } catch (RejectedExecutionException ended) {
            // The answer to a cancelled request may come after the program has ended its scheduler.
            completion.run();
        }
    }
}
