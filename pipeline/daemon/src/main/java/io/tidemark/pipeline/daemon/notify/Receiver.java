package io.tidemark.pipeline.daemon.notify;

import java.time.Duration;

/** A place to which messages go. */
interface Receiver {
    /** The time limit for one message. */
    Duration DEADLINE = Duration.ofSeconds(30);

    /** Waits until the receiver has accepted the message. Fails with a {@code TidemarkException} that shows no secret, not even in a cause. */
    void send(Notice notice);
}
