package io.tidemark.pipeline.runtime;

import io.tidemark.pipeline.base.control.Await;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Runs the tasks that a pool refuses because it has ended. A cancelled flow may reach its clean-up only while the process ends. */
record LateTasks(Executor pool) implements Executor {
    /** A thread for files runs the task itself, so that the process waits for it. Any other thread may be one that must not block. */
    @Override
    public void execute(Runnable task) {
        try {
            pool.execute(task);
        } catch (RejectedExecutionException ended) {
            if (Thread.currentThread() instanceof Await.PoolThread) {
                task.run();
            } else {
                new Await.PoolThread(task, "late").start();
            }
        }
    }
}
