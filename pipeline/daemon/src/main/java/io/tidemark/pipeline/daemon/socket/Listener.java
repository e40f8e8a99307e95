package io.tidemark.pipeline.daemon.socket;

import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallHandler;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.runtime.SuppressForbidden;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import jdk.net.ExtendedSocketOptions;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/** Answers callers on the daemon's socket until it is told to end. */
public final class Listener {
    /**
     * Limit for callers at a time: enough for each command of each server. Further callers are told at once to do their work
     * themselves.
     */
    static final int MOST_CALLERS = 128;
    /** Limit for the memory of all incomplete calls. A single call of the greatest length always fits in. */
    private static final int MOST_HELD_BYTES = 8 << 20;

    private final CallHandler handler;
    private final Scheduler calls;
    private final OwnSocket socket;
    private final Selector selector;
    private final ServerSocketChannel server;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Set<Caller> callers = new HashSet<>();
    private final Sinks.Empty<Void> ended = Sinks.empty();
    private final SelectionKey accepting;
    private final Disposable clock;

    /** Used only by the listener's thread. */
    private boolean ending;

    private Listener(OwnSocket socket, CallHandler handler, Scheduler calls, Scheduler timer) throws IOException {
        this.socket = socket;
        this.handler = handler;
        this.calls = calls;
        this.server = socket.channel();
        this.selector = Selector.open();
        server.configureBlocking(false);
        this.accepting = server.register(selector, SelectionKey.OP_ACCEPT);
        this.clock = timer.schedulePeriodically(seconds(timer), 1, 1, TimeUnit.SECONDS);
        Thread thread = new Thread(this::run, "daemon-socket");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * After the process or its machine was paused, the timer makes up for all its ticks at once. They count as one second. Otherwise the next
     * caller would be sent away as too slow, and would start Java.
     */
    private Runnable seconds(Scheduler timer) {
        AtomicLong last = new AtomicLong(timer.now(TimeUnit.NANOSECONDS));
        return () -> {
            long now = timer.now(TimeUnit.NANOSECONDS);
            if (now - last.getAndSet(now) > TimeUnit.MILLISECONDS.toNanos(100)) {
                post(this::second);
            }
        };
    }

    /**
     * Puts the socket into its place and listens there. The caller holds the lock of that place. Blocks.
     *
     * @param calls scheduler on which handlers are subscribed to
     * @param timer wakes the listener once a second
     */
    public static Listener open(SocketPlace place, CallHandler handler, Scheduler calls, Scheduler timer) {
        try {
            return new Listener(OwnSocket.bind(place), handler, calls, timer);
        } catch (IOException e) {
            throw new StoreFailed("cannot listen on the socket " + place.socket() + ": " + e, e);
        }
    }

    /** Completes when the listener has ended as it was told, and its socket is gone. Fails if the listener could not go on. */
    public Mono<Void> ended() {
        return ended.asMono();
    }

    /**
     * Ends the listener: tells every caller to do the work himself, cancels what was being done for him, and removes the
     * socket.
     */
    public void end(String why) {
        post(() -> {
            ending = true;
            List.copyOf(callers).forEach(caller -> caller.end("no " + why));
        });
    }

    private void run() {
        Optional<Throwable> failure = served();
        close();
        if (failure.isPresent()) {
            var unused = ended.tryEmitError(
                    new StoreFailed("the daemon cannot listen any more: " + failure.get(), failure.get()));
        } else {
            var unused = ended.tryEmitEmpty();
        }
    }

    /** Serves until the listener is told to end. Returns the failure if something else has ended it. */
    private Optional<Throwable> served() {
        try {
            while (!ending) {
                selector.select(this::ready);
                // After the other events, since a connection that has just closed makes room for a new one.
                accept();
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                }
            }
            return Optional.empty();
        } catch (IOException | RuntimeException e) {
            return Optional.of(e);
        }
    }

    private void close() {
        clock.dispose();
        List.copyOf(callers).forEach(Caller::close);
        socket.close();
        try {
            selector.close();
        } catch (IOException closed) {
            // The process ends, and closes the selector with it.
        }
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof Caller caller) {
            caller.ready();
        }
    }

    /**
     * Accepts a caller. If the process has no file descriptor left for him, he waits until the next second, since trying again
     * at once would keep this thread busy.
     */
    private void accept() {
        try {
            SocketChannel channel = server.accept();
            if (channel == null) {
                return;
            }
            channel.configureBlocking(false);
            SelectionKey key = channel.register(selector, SelectionKey.OP_READ);
            Caller caller = new Caller(channel, key, this);
            key.attach(caller);
            callers.add(caller);
            if (callers.size() > MOST_CALLERS) {
                caller.end("no " + MOST_CALLERS + " calls are being answered already");
            }
        } catch (IOException e) {
            accepting.interestOps(0);
        }
    }

    private void second() {
        accepting.interestOps(SelectionKey.OP_ACCEPT);
        List.copyOf(callers).forEach(Caller::second);
    }

    /** Runs a task on the listener's thread; does nothing if the listener has ended. */
    void post(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    boolean hasRoomFor(int bytes) {
        return callers.stream().mapToInt(Caller::held).sum() + bytes <= MOST_HELD_BYTES;
    }

    void forget(Caller caller) {
        callers.remove(caller);
    }

    /** Answers a call on another thread, since the check of the caller and the handler may block. */
    Mono<CallOutcome> answer(SocketChannel channel, Call call, CallerOutput output) {
        return Mono.defer(() -> {
                    UserPrincipal peer = peer(channel);
                    return peer.equals(socket.owner())
                            ? handler.handle(call, output)
                            : Mono.just(new CallOutcome.Declined(
                                    "this daemon works for user " + socket.owner() + ", not for " + peer));
                })
                .subscribeOn(calls)
                .cancelOn(calls);
    }

    @SuppressForbidden("jdk.net is exported to everybody, and java.* has no other way to see who calls")
    private static UserPrincipal peer(SocketChannel channel) {
        try {
            return channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
        } catch (IOException e) {
            throw new StoreFailed("cannot see who calls: " + e, e);
        }
    }
}
