package io.tidemark.kmip.client;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import io.tidemark.kmip.KmipException.Unreachable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Requests that wait for a connection, in their order. Guarded by the lock of their pool, except for the timers. */
final class WaitingRequests {
    /** Further requests fail at once. */
    static final int MOST = 1024;

    private final EventLoopGroup loops;
    private final Exchange.Sender pool;
    private final Deque<Entry> entries = new ArrayDeque<>();

    private record Entry(Exchange<?> exchange, Future<?> alarm) {}

    WaitingRequests(EventLoopGroup loops, Exchange.Sender pool) {
        this.loops = loops;
        this.pool = pool;
    }

    int size() {
        return entries.size();
    }

    void add(Exchange<?> exchange, List<Runnable> actions) {
        if (entries.size() >= MOST) {
            actions.add(() -> exchange.fail(new NoAnswer(
                    new Unreachable(
                            exchange.attempt(),
                            MOST + " requests are already waiting for a connection",
                            "send fewer requests at once, or allow more connections",
                            null),
                    NoAnswer.When.NOT_TAKEN)));
            return;
        }
        long nanos = exchange.deadline().nanosLeft();
        entries.add(new Entry(exchange, loops.next().schedule(() -> expire(exchange), nanos, TimeUnit.NANOSECONDS)));
    }

    private void expire(Exchange<?> exchange) {
        pool.cancelled(exchange);
        exchange.fail(new NoAnswer(RequestFailures.unsent(exchange.attempt()), NoAnswer.When.UNSENT));
    }

    /** Returns and removes the first request; null if there is none. */
    @Nullable
    Exchange<?> poll() {
        Entry first = entries.poll();
        if (first == null) {
            return null;
        }
        Alarms.cancel(first.alarm());
        return first.exchange();
    }

    void remove(Exchange<?> exchange) {
        for (Entry entry : entries) {
            if (entry.exchange() == exchange) {
                Alarms.cancel(entry.alarm());
                entries.remove(entry);
                return;
            }
        }
    }

    List<Exchange<?>> removeAll() {
        List<Exchange<?>> all = new ArrayList<>();
        for (Exchange<?> next = poll(); next != null; next = poll()) {
            all.add(next);
        }
        return all;
    }
}
