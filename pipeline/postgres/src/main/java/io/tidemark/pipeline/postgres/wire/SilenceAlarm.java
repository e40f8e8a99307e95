package io.tidemark.pipeline.postgres.wire;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Ends an exchange if the server is silent for longer than allowed. Used on the channel's event loop only. */
final class SilenceAlarm {
    private final EventExecutor loop;
    private final Consumer<PostgresExchange> tooLong;

    private @Nullable PostgresExchange watched;
    private @Nullable Future<?> next;
    // Whether somebody is waiting for data. Other times do not count.
    private boolean asking;
    private long silentSince;

    SilenceAlarm(EventExecutor loop, Consumer<PostgresExchange> tooLong) {
        this.loop = loop;
        this.tooLong = tooLong;
    }

    /** Starts watching an exchange. Called again when its time limit changes. */
    void watch(PostgresExchange exchange) {
        stop();
        watched = exchange;
        silentSince = now();
        schedule(exchange);
    }

    void stop() {
        watched = null;
        asking = false;
        if (next != null) {
            next.cancel(false);
            next = null;
        }
    }

    /** Called when the socket is asked for more data. */
    void asked() {
        if (!asking) {
            silentSince = now();
            asking = true;
        }
    }

    /** Called when data arrived, or when no more are wanted. */
    void notAsked() {
        asking = false;
    }

    private void schedule(PostgresExchange exchange) {
        long left = exchange.patienceNanos() - (asking ? now() - silentSince : 0);
        next = loop.schedule(() -> look(exchange), Math.max(left, 0), TimeUnit.NANOSECONDS);
    }

    private void look(PostgresExchange exchange) {
        if (watched != exchange) {
            return;
        }
        if (asking && now() - silentSince >= exchange.patienceNanos()) {
            tooLong.accept(exchange);
        } else {
            schedule(exchange);
        }
    }

    private long now() {
        return loop.ticker().nanoTime();
    }
}
