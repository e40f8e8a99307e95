package io.tidemark.pipeline.postgres.wire;

import io.netty.channel.Channel;
import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import java.time.Duration;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One connection to a server, on which exchanges follow each other. */
public final class Wire {
    private final Channel channel;
    private final SessionHandler session;
    private final String where;
    private final Security security;

    Wire(Channel channel, SessionHandler session, String where, Security security) {
        this.channel = channel;
        this.session = session;
        this.where = where;
        this.security = security;
    }

    /**
     * Sends a request and returns the messages that answer it. Each subscription sends the request again; it fails while
     * another exchange is running. Messages arrive in order, on the event loop; those with bytes are given to the subscriber.
     * Data are read from the socket only when asked for. Completes with ReadyForQuery. Fails with {@link
     * io.tidemark.pipeline.base.failure.PostgresFailed} after an error of the server, silence, a lost connection or an invalid
     * message. Cancelling before the end sends a CancelRequest and closes the connection.
     *
     * @param attempted what is tried, for messages
     * @param first how long the server may be silent before the first message; time without demand does not count
     * @param between the same from one message to the next
     */
    public Flux<BackendMessage> exchange(String attempted, FrontendMessage request, Duration first, Duration between) {
        return new Flux<>() {
            @Override
            public void subscribe(CoreSubscriber<? super BackendMessage> subscriber) {
                PostgresExchange exchange =
                        new PostgresExchange(session, subscriber, attempted, request, first, between);
                subscriber.onSubscribe(exchange);
                session.begin(exchange);
            }
        };
    }

    /** Sends a further message of the running exchange. */
    public void send(FrontendMessage message) {
        session.send(message);
    }

    /** Returns the name of the server for messages. */
    public String where() {
        return where;
    }

    public Security security() {
        return security;
    }

    /** Ends the session, even during an exchange. Completes when the socket is closed. */
    public Mono<Void> close() {
        return Mono.create(sink -> {
            session.end();
            channel.closeFuture().addListener(closed -> sink.success());
        });
    }
}
