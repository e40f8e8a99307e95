package io.tidemark.pipeline.cli.archive;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.batch.Batch;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.daemon.BackgroundStart;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;

/**
 * Makes PostgreSQL's next call quick, after a command has done its work itself. It starts a daemon in the background. Where none
 * can run, this call does the work of the next ones in a {@link Batch}. No failure here changes the command's answer.
 *
 * <p>With a repository on another host, the daemon is started first, and gets this call too.
 */
final class NextCall {
    /** The launcher's process number, and its digest of the command. Only a launcher that reads receipts says this. */
    private static final Pattern LAUNCHER_CALL = Pattern.compile("([0-9]{1,10}):([0-9a-f]{64})");

    /** How long after its start a call may keep PostgreSQL waiting for the sake of a batch. */
    private static final Duration LONGEST_BATCH = Duration.ofSeconds(10);

    private final CommandContext context;
    private final long startMillis;
    private boolean expectsDaemon;

    /** Make this when the command begins. */
    NextCall(CommandContext context) {
        this.context = context;
        this.startMillis = context.files().now(TimeUnit.MILLISECONDS);
    }

    /**
     * Starts the daemon and returns its answer to this call, if a repository is on another host. Starting the clients for that takes longer
     * than starting the daemon, which has to start them anyway. Empty if this command must do the work itself. Blocks.
     *
     * @param arguments the whole command line
     */
    Optional<ExitCode> handOver(List<String> arguments) {
        Configuration configuration = context.configuration();
        if (configuration.daemon().start() == DaemonRules.Start.NEVER
                || !configuration.hasRemoteRepository()
                || !launcherCall().matches()) {
            return Optional.empty();
        }
        BackgroundStart daemon = daemon(context.options());
        daemon.start(configuration.daemon(), context.workingDirectory());
        return daemon.awaitAnswer(context.files()) ? HandOver.through(client(), arguments) : Optional.empty();
    }

    /** Returns the same answer or the same failure, after a daemon was started if the configuration allows it. */
    <T> Mono<T> startDaemonAfter(Mono<T> answer) {
        Mono<Void> start = Mono.<Void>fromRunnable(this::startDaemon)
                .subscribeOn(context.files())
                .onErrorComplete();
        return answer.onErrorResume(failure -> start.then(Mono.error(failure))).flatMap(code -> start.thenReturn(code));
    }

    private void startDaemon() {
        BackgroundStart daemon = daemon(context.options());
        daemon.start(context.configuration().daemon(), context.workingDirectory());
        expectsDaemon = daemon.isOnItsWay();
    }

    BackgroundStart daemon(GlobalOptions said) {
        return new BackgroundStart(
                new BackgroundStart.Program(client(), context.installation().launcher(), options(context, said)),
                SocketPlace.allOfThisProcess(System.getenv()),
                context.clock(),
                context.site().events());
    }

    Path client() {
        return HandOver.client(context);
    }

    private static Matcher launcherCall() {
        return LAUNCHER_CALL.matcher(System.getProperty("tidemark.launcher.call", ""));
    }

    /**
     * Runs a batch, unless a daemon is starting. Blocks.
     *
     * @param deadline of the command. The batch ends within half of it
     */
    void batchUnlessDaemon(Origin origin, Duration deadline, Batch.Work work) {
        Matcher said = launcherCall();
        if (expectsDaemon || !said.matches()) {
            return;
        }
        GlobalOptions options = context.options();
        Map<String, String> environment = System.getenv();
        Batch.Call call = new Batch.Call(
                Long.parseLong(said.group(1)),
                said.group(2),
                ConfigurationReader.file(options.config(), environment, context.workingDirectory()),
                () -> ConfigurationReader.readFile(options.config(), environment, context.workingDirectory())
                        .equals(context.effective().file()),
                startMillis + Math.min(LONGEST_BATCH.toMillis(), deadline.toMillis() / 2));
        Batch.run(origin, call, context.files(), context.site().events(), work);
    }

    /**
     * Returns the options for the daemon. It works in another directory, so it gets the absolute path of the configuration
     * file.
     */
    private static List<String> options(CommandContext context, GlobalOptions said) {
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
