package io.tidemark.pipeline.runtime;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * Knows the event loops of a process, so that they do not delay its end. At its exit, Java waits 0.3 seconds for threads that are in native code,
 * and an idle event loop is always there. Any thread may use this class, and no method waits.
 */
final class NetworkThreads {
    private final Set<Iterable<? extends Executor>> groups = ConcurrentHashMap.newKeySet();

    void add(Iterable<? extends Executor> loops) {
        groups.add(loops);
    }

    void remove(Iterable<? extends Executor> loops) {
        groups.remove(loops);
    }

    /**
     * Lets each loop wait in Java, after the tasks that it has now. Ending the loops instead would fail their cancelled requests,
     * and Netty would log that.
     */
    void park() {
        for (Iterable<? extends Executor> loops : groups) {
            for (Executor loop : loops) {
                try {
                    loop.execute(NetworkThreads::parkUntilInterrupted);
                } catch (RejectedExecutionException ended) {
                    // A loop that has ended delays nothing.
                }
            }
        }
    }

    private static void parkUntilInterrupted() {
        while (!Thread.interrupted()) {
            LockSupport.park();
        }
    }
}
