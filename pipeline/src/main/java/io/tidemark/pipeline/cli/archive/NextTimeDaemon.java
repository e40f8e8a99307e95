package io.tidemark.pipeline.cli.archive;

import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.config.reading.ConfigurationReader;
import io.tidemark.pipeline.daemon.BackgroundStart;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.console.GlobalOptions;
import io.tidemark.pipeline.engine.console.Installation;
import io.tidemark.pipeline.failure.UsageError;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;

/**
 * Starts a daemon in the background after a command of PostgreSQL's has done its work itself. The daemon answers the next
 * command in milliseconds.
 */
final class NextTimeDaemon {
    private NextTimeDaemon() {}

    /** Returns the same answer or the same failure, after a daemon was started if the configuration allows it. */
    static Mono<ExitCode> after(Mono<ExitCode> answer, CommandContext context) {
        Mono<Void> start = Mono.<Void>fromRunnable(() -> start(context))
                .subscribeOn(context.files())
                .onErrorComplete();
        return answer.onErrorResume(failure -> start.then(Mono.error(failure))).flatMap(code -> start.thenReturn(code));
    }

    private static void start(CommandContext context) {
        Installation installation;
        try {
            installation = context.installation();
        } catch (UsageError startedByHand) {
            return;
        }
        new BackgroundStart(
                        new BackgroundStart.Program(
                                installation.libraries().resolve("tidemark-client"),
                                installation.launcher(),
                                options(context)),
                        SocketPlace.allOfThisProcess(System.getenv()),
                        Path.of("/proc"),
                        context.clock(),
                        context.events())
                .start(context.configuration().daemon(), context.workingDirectory());
    }

    /**
     * Returns the options for the daemon. It works in another directory, so it gets the absolute path of the configuration
     * file.
     */
    private static List<String> options(CommandContext context) {
        GlobalOptions said = context.options();
        Map<String, String> environment = System.getenv();
        List<String> options = new ArrayList<>();
        if (said.config() != null || environment.containsKey("TIDEMARK_CONFIG")) {
            Path file = ConfigurationReader.file(said.config(), environment, context.workingDirectory());
            options.addAll(List.of("--config", file.toString()));
        }
        said.set().forEach(setting -> options.addAll(List.of("--set", setting)));
        return options;
    }
}
