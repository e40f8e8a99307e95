package io.tidemark.pipeline.cli.daemon;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.daemon.BackgroundStart;
import io.tidemark.pipeline.daemon.Daemon;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Runs a command whose process is also the daemon in the background. Its code for stores and ciphers is compiled by the time that replay asks for
 * WAL, and another Java would have to do that again. If a daemon is running already, that one does the work. When this process ends or dies, the
 * server's next call starts a daemon as usual.
 */
public record WithOwnDaemon(Verb verb) implements Verb {

    @Override
    public ExitCode run(CommandContext context) {
        Sinks.One<Daemon> made = Sinks.one();
        Mono<Void> ended = sequential(() -> daemon(context))
                .flatMap(Mono::justOrEmpty)
                .doOnNext(daemon -> made.emitValue(daemon, Sinks.EmitFailureHandler.FAIL_FAST))
                .flatMap(Daemon::run)
                .doOnError(why -> BackgroundStart.reportFailure(context.site().events(), why))
                .onErrorComplete()
                .doFinally(signal -> {
                    var unused = made.tryEmitEmpty();
                })
                .cache();
        Disposable running = ended.subscribe();
        try {
            return verb.run(context);
        } finally {
            boolean isInterrupted = Thread.interrupted();
            awaitDone(made.asMono()
                    .doOnNext(daemon -> daemon.end("its command has ended"))
                    .then(ended));
            running.dispose();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Empty if no daemon is wanted, or if there is one. */
    private static Optional<Daemon> daemon(CommandContext context) throws IOException {
        List<SocketPlace> places = SocketPlace.allOfThisProcess(System.getenv());
        if (context.configuration().daemon().start() == DaemonRules.Start.NEVER
                || !BackgroundStart.announceOwn(places, context.clock())) {
            return Optional.empty();
        }
        Site silent = context.site().with(context.effective(), Occasion.SERVICE, EventLog.silent());
        return Optional.of(new Daemon(
                DaemonCommand.setup(Kind.BACKGROUND, context),
                new ServedWork(Kind.BACKGROUND, silent, List.of()),
                context.files(),
                context.files(),
                context.clock(),
                EventLog.silent()));
    }

    @Override
    public Duration timeToCleanUp() {
        return verb.timeToCleanUp();
    }

    @Override
    public String whatIsLeft() {
        return verb.whatIsLeft();
    }
}
