package io.tidemark.pipeline.postgres.startup;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.message.BackendMessage;
import io.tidemark.pipeline.postgres.message.FrontendMessage;
import io.tidemark.pipeline.postgres.wire.Wire;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Starts a session on a new connection: sends the user's name, answers authentication requests, and collects the server's
 * parameters.
 */
public final class SessionStart {
    // PostgreSQL 18 reports 16 parameters.
    private static final int MOST_PARAMETERS = 1000;

    private final Login login;
    private final Duration patience;
    private final Scheduler files;
    private final SecureRandom random;

    /**
     * @param patience how long the server may be silent
     * @param files reads the password file and derives SCRAM's key
     */
    public SessionStart(Login login, Duration patience, Scheduler files, SecureRandom random) {
        this.login = login;
        this.patience = patience;
        this.files = files;
        this.random = random;
    }

    /** Returns the server's parameters when it is ready for queries. On failure the connection is closed. */
    public Mono<Map<String, String>> on(Wire wire) {
        return Mono.defer(() -> {
            Authentication authentication = new Authentication(wire.where(), login, wire.security(), random);
            Map<String, String> parameters = new HashMap<>();
            return wire.exchange(
                            "connecting as " + login.user(),
                            new FrontendMessage.Startup(login.allParameters()),
                            patience,
                            patience)
                    .transform(inTurn(message -> dealtWith(wire, authentication, parameters, message), 1))
                    .then(Mono.fromCallable(() -> {
                        if (!authentication.isDone()) {
                            throw outOfOrder(wire, "ReadyForQuery");
                        }
                        return parameters;
                    }))
                    .onErrorResume(failure -> wire.close().then(Mono.error(failure)));
        });
    }

    private Mono<Void> dealtWith(
            Wire wire, Authentication authentication, Map<String, String> parameters, BackendMessage message) {
        return switch (message.kind()) {
            case AUTHENTICATION ->
                Mono.fromCallable(() -> authentication.answer((BackendMessage.Authentication) message))
                        .subscribeOn(files)
                        .doOnNext(answer -> answer.ifPresent(wire::send))
                        .then();
            case PARAMETER -> {
                BackendMessage.ParameterStatus status = (BackendMessage.ParameterStatus) message;
                parameters.put(status.name(), status.value());
                boolean expected = authentication.isDone() && parameters.size() <= MOST_PARAMETERS;
                yield expected ? Mono.empty() : Mono.error(outOfOrder(wire, "parameter " + status.name()));
            }
            case NEGOTIATION, NOTICE -> Mono.empty();
            case KEY_DATA,
                    READY,
                    COLUMNS,
                    ROW,
                    COMMAND_COMPLETE,
                    EMPTY_QUERY,
                    COPY_OUT,
                    COPY_DATA,
                    COPY_DONE,
                    ERROR,
                    NOTIFICATION -> {
                message.discard();
                yield Mono.error(outOfOrder(wire, message.kind().toString()));
            }
        };
    }

    private static PostgresFailed outOfOrder(Wire wire, String what) {
        return new PostgresFailed("the answer from " + wire.where() + " does not follow PostgreSQL's protocol: " + what
                + " while a session starts");
    }
}
