package io.tidemark.pipeline.restore.files;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Stops all writing of one restore. After a cancel or a failure, a step may still run on its thread; it must not change files
 * that the next plan already writes. Blocks: for the scheduler of files.
 */
public final class WritingGate {
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    // guarded by lock
    private boolean shut;

    interface Step<T> {
        T run() throws IOException;
    }

    /** Runs a step. Several may run at the same time. Fails if the gate is shut. */
    <T> T through(Step<T> step) throws IOException {
        Lock open = lock.readLock();
        open.lock();
        try {
            if (shut) {
                throw new IOException("the restore has ended");
            }
            return step.run();
        } finally {
            open.unlock();
        }
    }

    /** Waits until all running steps have ended. No other step begins after that. */
    public void shut() {
        Lock closed = lock.writeLock();
        closed.lock();
        try {
            shut = true;
        } finally {
            closed.unlock();
        }
    }
}
