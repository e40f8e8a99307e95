package io.tidemark.sinks.decorator;

import io.tidemark.sinks.StoreException;
import java.time.Duration;

/** Is told about each failed attempt that is followed by another one. Any thread may call it, and it must not block. */
@FunctionalInterface
public interface RetryListener {

    /**
     * @param why the attempt failed
     * @param pause until the next attempt
     */
    void retried(StoreOperation operation, StoreException why, Duration pause);

    /**
     * Is called in place of {@link #retried} for the first attempts of an operation that end because the store has closed the connection.
     * A healthy store may do that just when the next request is on its way: MinIO does after it has refused a put.
     */
    default void reconnected(StoreOperation operation, StoreException why, Duration pause) {
        retried(operation, why, pause);
    }
}
