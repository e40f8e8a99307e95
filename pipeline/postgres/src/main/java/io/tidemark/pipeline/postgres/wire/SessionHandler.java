package io.tidemark.pipeline.postgres.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.EventExecutor;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import io.tidemark.pipeline.postgres.message.ServerErrors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The last handler of a connection. Passes each message to the exchange that it answers. Reads from the socket only if that
 * exchange wants more and no message is waiting, so at most one read is in memory.
 *
 * <p>All state belongs to the channel's event loop. Methods that other threads may call switch to it.
 */
final class SessionHandler extends ChannelInboundHandlerAdapter {
    private final String where;
    private final Duration startTime;
    private final long startDeadline;
    private final Canceller canceller;
    private final EventExecutor loop;
    private final SilenceAlarm alarm;
    private final Deque<BackendMessage> waiting = new ArrayDeque<>();

    // Set when the handler is added, before another object uses it.
    private @Nullable ChannelHandlerContext context;
    private @Nullable PostgresExchange current;
    private @Nullable RuntimeException dead;
    // Why the channel is closed. Messages that arrived before may still be waiting.
    private @Nullable RuntimeException lost;
    private BackendMessage.@Nullable BackendKeyData key;
    private boolean started;
    private boolean emitting;
    private @Nullable Future<?> startAlarm;

    /** Cancels on the server what a session is doing. */
    interface Canceller {
        /** @param then runs when that is done or has failed */
        void cancel(BackendMessage.BackendKeyData key, Runnable then);
    }

    /**
     * @param startTime time limit for the start of the session, including the connection
     * @param startDeadline the same as a point in time of the event loop's clock
     */
    SessionHandler(EventExecutor loop, String where, Duration startTime, long startDeadline, Canceller canceller) {
        this.loop = loop;
        this.alarm = new SilenceAlarm(loop, this::silent);
        this.where = where;
        this.startTime = startTime;
        this.startDeadline = startDeadline;
        this.canceller = canceller;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        startAlarm = loop.schedule(
                () -> abort(tooSlow(where, startTime)),
                startDeadline - loop.ticker().nanoTime(),
                TimeUnit.NANOSECONDS);
    }

    static PostgresFailed tooSlow(String where, Duration time) {
        return new PostgresFailed(
                "no session at " + where + " within " + time.toSeconds() + " s",
                "check the server and the network; connect_timeout= gives more time",
                new TimeoutException());
    }

    private ChannelHandlerContext context() {
        if (context == null) {
            throw new IllegalStateException("no channel yet");
        }
        return context;
    }

    /** May be called from any thread. */
    void begin(PostgresExchange exchange) {
        onLoop(() -> started(exchange));
    }

    /** May be called from any thread. */
    void demanded() {
        onLoop(this::drain);
    }

    /** May be called from any thread. */
    void cancelled(PostgresExchange exchange) {
        onLoop(() -> {
            if (current == exchange) {
                abort(new PostgresFailed(
                        "the connection to " + where + " was abandoned in the middle of " + exchange.attempted()));
            }
        });
    }

    /**
     * Sends a further message of the running exchange, such as an answer to an authentication request. May be called from any
     * thread.
     */
    void send(FrontendMessage message) {
        onLoop(() -> {
            if (dead == null) {
                write(message);
            }
        });
    }

    /** Closes the connection, with a Terminate message if no exchange is running. May be called from any thread. */
    void end() {
        onLoop(() -> {
            if (current != null) {
                abort(new PostgresFailed(
                        "the connection to " + where + " was closed in the middle of " + current.attempted()));
            } else if (dead == null) {
                dead = new PostgresFailed("the connection to " + where + " is closed");
                discardWaiting();
                context()
                        .writeAndFlush(
                                new FrontendMessage.Terminate().encode(context().alloc()))
                        .addListener(written -> ChannelClosing.begin(context()));
            }
        });
    }

    private void started(PostgresExchange exchange) {
        if (current != null) {
            exchange.fail(new IllegalStateException("one exchange at a time: " + current.attempted()
                    + " is under way on " + where + ", and " + exchange.attempted() + " was begun"));
            return;
        }
        while (dead == null && !waiting.isEmpty()) {
            unasked(waiting.remove());
        }
        if (dead == null && lost != null) {
            die(lost);
        }
        if (dead != null) {
            exchange.fail(dead);
            return;
        }
        current = exchange;
        alarm.watch(exchange);
        write(exchange.request());
        drain();
    }

    /** Handles messages between exchanges: changed parameters, or the server's last error before it closes the session. */
    private void unasked(BackendMessage message) {
        switch (message.kind()) {
            case PARAMETER, NOTICE, NOTIFICATION -> message.discard();
            case ERROR -> {
                BackendMessage.ErrorResponse error = (BackendMessage.ErrorResponse) message;
                die(ServerErrors.failure("the connection to " + where, error.error()));
            }
            case AUTHENTICATION,
                    NEGOTIATION,
                    KEY_DATA,
                    READY,
                    COLUMNS,
                    ROW,
                    COMMAND_COMPLETE,
                    EMPTY_QUERY,
                    COPY_OUT,
                    COPY_DATA,
                    COPY_DONE -> {
                message.discard();
                die(new PostgresFailed("the answer from " + where + " does not follow PostgreSQL's protocol: "
                        + message.kind() + " that nobody asked for"));
            }
        }
    }

    private void write(FrontendMessage message) {
        ByteBuf bytes;
        try {
            bytes = message.encode(context().alloc());
        } catch (IllegalArgumentException e) {
            abort(e);
            return;
        }
        context().writeAndFlush(bytes).addListener(written -> {
            if (!written.isSuccess()) {
                lost(written.cause());
            }
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        if (dead != null) {
            ((BackendMessage) message).discard();
        } else {
            waiting.add((BackendMessage) message);
            alarm.notAsked();
            drain();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ignored) {
        drain();
    }

    /** Passes waiting messages on as long as they are wanted. Reads from the socket if more are wanted and none is waiting. */
    private void drain() {
        if (emitting) {
            return;
        }
        emitting = true;
        try {
            while (current != null && !waiting.isEmpty() && take(current)) {
                continue;
            }
        } finally {
            emitting = false;
        }
        if (lost != null && waiting.isEmpty()) {
            die(lost);
            return;
        }
        boolean ask = current != null && waiting.isEmpty() && current.wantsMore();
        if (ask) {
            alarm.asked();
            context().read();
        }
    }

    /** Returns whether the first waiting message was processed. Otherwise it waits for demand. */
    private boolean take(PostgresExchange exchange) {
        BackendMessage message = waiting.element();
        return switch (message.kind()) {
            case READY -> {
                waiting.remove();
                finished(exchange);
                yield true;
            }
            case ERROR -> {
                waiting.remove();
                refused(exchange, (BackendMessage.ErrorResponse) message);
                yield true;
            }
            case NOTIFICATION -> {
                waiting.remove();
                yield true;
            }
            case KEY_DATA -> {
                waiting.remove();
                key = (BackendMessage.BackendKeyData) message;
                yield true;
            }
            case AUTHENTICATION,
                    NEGOTIATION,
                    PARAMETER,
                    COLUMNS,
                    ROW,
                    COMMAND_COMPLETE,
                    EMPTY_QUERY,
                    COPY_OUT,
                    COPY_DATA,
                    COPY_DONE,
                    NOTICE -> given(exchange, message);
        };
    }

    private boolean given(PostgresExchange exchange, BackendMessage message) {
        if (!exchange.wantsMore()) {
            return false;
        }
        waiting.remove();
        if (exchange.isFirstAnswer()) {
            alarm.watch(exchange);
        }
        exchange.next(message);
        return true;
    }

    private void finished(PostgresExchange exchange) {
        started = true;
        endStart();
        forget();
        exchange.complete();
    }

    /** Skips the rest of the answer up to ReadyForQuery. If the error ends the session, nothing more comes. */
    private void refused(PostgresExchange exchange, BackendMessage.ErrorResponse error) {
        PostgresFailed failure = ServerErrors.failure(exchange.attempted() + " on " + where, error.error());
        exchange.refused(failure);
        if (!started || error.error().endsSession()) {
            die(failure);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ignored) {
        lost(null);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ignored, Throwable cause) {
        Throwable root = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (root instanceof PostgresFailed failure) {
            abort(failure);
        } else {
            lost(root);
        }
    }

    /** Passes on what arrived before, because a server may send a complete answer and close the connection at once. */
    private void lost(@Nullable Throwable cause) {
        String doing = current == null ? "" : " during " + current.attempted();
        String reason = cause == null || cause.getMessage() == null ? "the server closed it" : cause.getMessage();
        if (lost == null) {
            lost = new PostgresFailed(
                    "the connection to " + where + " was lost" + doing + ": " + reason,
                    "the server's log says why, unless the network was the cause",
                    cause);
        }
        drain();
    }

    private void silent(PostgresExchange exchange) {
        abort(new PostgresFailed(
                "nothing came from " + where + " for " + TimeUnit.NANOSECONDS.toSeconds(exchange.patienceNanos())
                        + " s during " + exchange.attempted(),
                "check the server and the network, and what pg_stat_activity says"));
    }

    /** Cancels the server's work, then closes the connection, which cannot be used after an incomplete exchange. */
    private void abort(RuntimeException reason) {
        if (dead != null) {
            return;
        }
        dead = reason;
        if (started && current != null && key != null) {
            canceller.cancel(key, () -> ChannelClosing.begin(context()));
        } else {
            ChannelClosing.begin(context());
        }
        fail(reason);
    }

    private void die(RuntimeException reason) {
        if (dead == null) {
            dead = reason;
        }
        ChannelClosing.begin(context());
        fail(dead);
    }

    private void fail(RuntimeException reason) {
        endStart();
        discardWaiting();
        PostgresExchange exchange = current;
        forget();
        if (exchange != null) {
            exchange.fail(reason);
        }
    }

    private void endStart() {
        if (startAlarm != null) {
            startAlarm.cancel(false);
            startAlarm = null;
        }
    }

    private void forget() {
        current = null;
        alarm.stop();
    }

    private void discardWaiting() {
        waiting.forEach(BackendMessage::discard);
        waiting.clear();
    }

    private void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return;
        }
        try {
            loop.execute(task);
        } catch (RejectedExecutionException ended) {
            // The event loops have ended. They closed every channel first, which ended its exchange.
            return;
        }
    }
}
