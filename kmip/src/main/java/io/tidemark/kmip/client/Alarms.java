package io.tidemark.kmip.client;

import io.netty.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;

/** Cancels timers that may belong to another event loop. */
final class Alarms {
    private Alarms() {}

    /** Netty hands a cancelled timer to its loop, and throws an exception if that loop has just ended. */
    static void cancel(Future<?> alarm) {
        try {
            alarm.cancel(false);
        } catch (RejectedExecutionException ended) {
            // The timer is cancelled, and its queue has ended with the loop.
        }
    }
}
