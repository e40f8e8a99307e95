package io.tidemark.pipeline.cli.daemon;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.daemon.Daemon;
import io.tidemark.pipeline.daemon.DaemonSetup;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.runtime.FileThreads;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BiConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code daemon}: runs the daemon until it is told to end. This is the only command that works by itself and has subcommands
 * too.
 */
@Command(
        name = "daemon",
        header = "Serves archive-push and archive-get, and runs the schedules.",
        description =
                "Keeps running, and answers archive-push and archive-get in milliseconds, for all clusters of this user."
                        + " Without it each batch of segments starts Java. Commands start one in the background by themselves; as a service"
                        + " it is always there.",
        footer = {"tidemark daemon", "tidemark daemon status", "tidemark daemon stop"},
        subcommands = {
            DaemonStatusCommand.class,
            DaemonPauseCommand.class,
            DaemonStopCommand.class,
            MayRemoveCommand.class
        })
public final class DaemonCommand implements Verb {
    @Option(
            names = "--background",
            description =
                    "Exit when idle or when the service starts, and open no port. Commands start the daemon with this option.")
    boolean background;

    @Override
    public ExitCode run(CommandContext context) {
        return run(context, (work, daemon) -> {});
    }

    /** @param other gets the daemon before it runs, to answer calls that come another way */
    ExitCode run(CommandContext context, BiConsumer<ServedWork, Daemon> other) {
        ServedWork work = new ServedWork(kind(), context.site(), ScheduledBackupCommand.words(context));

        FileThreads threads = new FileThreads("daemon");
        Daemon daemon = new Daemon(
                setup(kind(), context),
                work,
                threads,
                threads,
                context.clock(),
                context.site().events());
        daemon.obeySignals();
        other.accept(work, daemon);
        awaitDone(daemon.run().doFinally(signal -> threads.dispose()));
        return ExitCode.DONE;
    }

    private Kind kind() {
        return background ? Kind.BACKGROUND : Kind.SERVICE;
    }

    static DaemonSetup setup(Kind kind, CommandContext context) {
        Map<String, String> environment = System.getenv();
        GlobalOptions options = context.options();
        Path directory = context.workingDirectory();
        return new DaemonSetup(
                kind,
                SocketPlace.allOfThisProcess(environment),
                context.installation().libraries(),
                ConfigurationReader.file(options.config(), environment, directory),
                () -> read(context),
                environment);
    }

    static EffectiveConfiguration read(CommandContext context) {
        GlobalOptions options = context.options();
        return ConfigurationReader.read(options.config(), options.set(), System.getenv(), context.workingDirectory());
    }
}
