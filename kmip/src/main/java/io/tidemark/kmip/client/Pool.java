package io.tidemark.kmip.client;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Ticker;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.Unreachable;
import io.tidemark.kmip.tls.KmipTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.BaseSubscriber;

/**
 * The connections to one host. A request takes an idle connection. If there is none, a new one is opened, up to the limit.
 * After that, requests share connections, and then they wait. When the TLS files change, old connections get no new requests,
 * answer the open ones, and end.
 *
 * <p>Usable from any thread. Decisions are made under a lock. The actions that follow from them run outside of it.
 */
final class Pool implements Exchange.Sender, Connection.Owner {
    private static final String CLOSED = "the client was closed";

    /** The pause after a failed attempt to open one more connection, while others work. */
    private static final Duration NO_GROWTH = Duration.ofSeconds(1);

    private final KmipHost host;
    private final PoolSettings settings;
    private final Dialer dialer;
    private final CurrentTls tls;
    private final EventLoopGroup loops;
    private final Ticker ticker;
    private final Object lock = new Object();

    // Everything below is guarded by the lock.
    private final List<Connection> connections = new ArrayList<>();
    /** Connections that were opened before the TLS files changed. They only answer open requests. */
    private final Set<Connection> retired = new HashSet<>();

    private final Set<Dialing> dialing = new HashSet<>();
    private final WaitingRequests waiting;
    private long growsFrom;
    /**
     * The last connection could not be opened. While there is none, only one attempt runs at a time, so that waiting requests
     * learn of a failure.
     */
    private boolean lastDialFailed;

    private boolean closed;

    Pool(KmipHost host, PoolSettings settings, Dialer dialer, CurrentTls tls, EventLoopGroup loops) {
        this.host = host;
        this.settings = settings;
        this.dialer = dialer;
        this.tls = tls;
        this.loops = loops;
        this.ticker = loops.next().ticker();
        this.growsFrom = ticker.nanoTime();
        this.waiting = new WaitingRequests(loops, this);
    }

    @Override
    public void send(Exchange<?> exchange) {
        change(actions -> {
            retireOld(actions);
            Connection idle = waiting.size() == 0 ? idle() : null;
            if (closed) {
                actions.add(() -> exchange.fail(closed(exchange.attempt())));
            } else if (idle == null) {
                waiting.add(exchange, actions);
            } else {
                send(exchange, idle, actions);
            }
        });
    }

    @Override
    public void cancelled(Exchange<?> exchange) {
        change(actions -> waiting.remove(exchange));
    }

    @Override
    public void freed(Connection connection) {
        change(actions -> {
            Connection.PoolEntry poolEntry = connection.poolEntry();
            poolEntry.load--;
            poolEntry.idleSince = ticker.nanoTime();
            if (poolEntry.load == 0 && retired.contains(connection)) {
                actions.add(() -> connection.close("its TLS files were renewed"));
            }
        });
    }

    @Override
    public void ended(Connection connection) {
        change(actions -> {
            connections.remove(connection);
            retired.remove(connection);
            Future<?> alarm = connection.poolEntry().alarm;
            if (alarm != null) {
                Alarms.cancel(alarm);
            }
        });
    }

    /** Closes all connections. Open requests fail as unreachable. */
    void close() {
        change(actions -> {
            closed = true;
            connections.addAll(retired);
            connections.forEach(connection -> actions.add(() -> connection.close(CLOSED)));
            connections.clear();
            dialing.forEach(one -> actions.add(one::cancel));
            dialing.clear();
            waiting.removeAll().forEach(one -> actions.add(() -> one.fail(closed(one.attempt()))));
        });
    }

    private static NoAnswer closed(Attempt attempt) {
        return new NoAnswer(new Unreachable(attempt, CLOSED, "open another one", null), NoAnswer.When.NOT_TAKEN);
    }

    /** Changes the state, gives connections to waiting requests, and then runs the actions that follow. */
    private void change(Consumer<List<Runnable>> change) {
        List<Runnable> actions = new ArrayList<>(2);
        synchronized (lock) {
            change.accept(actions);
            serve(actions);
        }
        Actions.runAll(actions);
    }

    private void serve(List<Runnable> actions) {
        while (waiting.size() > 0) {
            Connection next = next();
            Exchange<?> first = next == null ? null : waiting.poll();
            if (next == null || first == null) {
                break;
            }
            send(first, next, actions);
        }
        while (dialing.size() < waiting.size() && mayGrow()) {
            Dialing one = new Dialing();
            dialing.add(one);
            actions.add(one::begin);
        }
    }

    private void send(Exchange<?> exchange, Connection connection, List<Runnable> actions) {
        connection.poolEntry().load++;
        actions.add(() -> connection.send(exchange));
    }

    /** Returns the connection for the next request; null if a new one should be opened, or if the request has to wait. */
    private @Nullable Connection next() {
        Connection idle = idle();
        return idle != null || mayGrow() ? idle : roomiest();
    }

    private boolean mayGrow() {
        boolean timely =
                connections.isEmpty() ? !lastDialFailed || dialing.isEmpty() : ticker.nanoTime() - growsFrom >= 0;
        return !closed && timely && connections.size() + dialing.size() < settings.connectionsPerHost();
    }

    private @Nullable Connection idle() {
        for (Connection connection : connections) {
            if (connection.poolEntry().load == 0) {
                return connection;
            }
        }
        return null;
    }

    private @Nullable Connection roomiest() {
        Connection best = null;
        for (Connection connection : connections) {
            int load = connection.poolEntry().load;
            if (load < settings.depth() && (best == null || load < best.poolEntry().load)) {
                best = connection;
            }
        }
        return best;
    }

    private void retireOld(List<Runnable> actions) {
        KmipTls now = tls.latest();
        for (Iterator<Connection> each = connections.iterator(); each.hasNext(); ) {
            Connection connection = each.next();
            if (connection.tls() != now) {
                each.remove();
                retired.add(connection);
                if (connection.poolEntry().load == 0) {
                    actions.add(() -> connection.close("its TLS files were renewed"));
                }
            }
        }
    }

    /** Closes the connection when it has been idle for too long, because firewalls drop idle connections without a notice. */
    private void watchIdle(Connection connection, long nanos) {
        connection.poolEntry().alarm = loops.next()
                .schedule(
                        () -> change(actions -> {
                            if (!connections.contains(connection)) {
                                return;
                            }
                            long left = connection.poolEntry().idleSince
                                    + settings.idle().toNanos()
                                    - ticker.nanoTime();
                            if (connection.poolEntry().load > 0 || left > 0) {
                                watchIdle(
                                        connection,
                                        left > 0 ? left : settings.idle().toNanos());
                            } else {
                                connections.remove(connection);
                                actions.add(() -> connection.close("it was idle"));
                            }
                        }),
                        nanos,
                        TimeUnit.NANOSECONDS);
    }

    /** A connection that is being opened. It serves the request that has waited longest. */
    private final class Dialing extends BaseSubscriber<Dialer.Dialed> {
        void begin() {
            dialer.dial(host, tls.latest(), Pool.this).subscribe(this);
        }

        @Override
        protected void hookOnNext(Dialer.Dialed dialed) {
            Connection made = dialed.connection();
            change(actions -> {
                if (!dialing.remove(this)) {
                    actions.add(() -> made.close(CLOSED));
                } else if (!made.hasEnded()) {
                    connections.add(made);
                    lastDialFailed = false;
                    growsFrom = ticker.nanoTime();
                    made.poolEntry().idleSince = ticker.nanoTime();
                    watchIdle(made, settings.idle().toNanos());
                }
            });
        }

        @Override
        protected void hookOnError(Throwable error) {
            KmipException failure = error instanceof KmipException known
                    ? known
                    : new Unreachable(
                            new Attempt("connect", host.toString()),
                            "no connection could be made: " + error.getClass().getSimpleName(),
                            "this should not happen: report it",
                            error);
            change(actions -> {
                dialing.remove(this);
                lastDialFailed = true;
                growsFrom = ticker.nanoTime() + NO_GROWTH.toNanos();
                if (connections.isEmpty() && dialing.isEmpty()) {
                    waiting.removeAll()
                            .forEach(one -> actions.add(() -> one.fail(new NoAnswer(failure, NoAnswer.When.UNSENT))));
                }
            });
        }
    }
}
