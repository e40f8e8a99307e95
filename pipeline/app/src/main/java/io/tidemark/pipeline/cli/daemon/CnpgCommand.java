package io.tidemark.pipeline.cli.daemon;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.daemon.Signals;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.service.Service;
import io.tidemark.pipeline.plugin.Plugin;
import io.tidemark.pipeline.plugin.cluster.PodPaths;
import io.tidemark.pipeline.plugin.operator.ProgramCopy;
import io.tidemark.pipeline.plugin.protocol.PluginServer;
import io.tidemark.pipeline.plugin.sidecar.Instance;
import io.tidemark.pipeline.plugin.sidecar.Sidecar;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** {@code cnpg}: the processes of the plugin for CloudNativePG. Only for this command does the launcher add the jars in {@code lib/plugin}. */
@Command(
        name = "cnpg",
        hidden = true,
        header = "Runs the plugin for CloudNativePG; its Helm chart and its pods use this.",
        subcommands = {
            CnpgCommand.Operator.class,
            CnpgCommand.Install.class,
            CnpgCommand.BesideInstance.class,
            CnpgCommand.Recovery.class
        })
public final class CnpgCommand {
    private static Plugin plugin(CommandContext context) {
        Output log = context.console().err();
        return new Plugin(context.site(), ErrorText::of, log::println);
    }

    /** Serves until SIGTERM, which is the usual end of a container, or until the other reason comes. */
    private static ExitCode untilTold(Supplier<PluginServer> start, Mono<Void> other) {
        Sinks.Empty<Void> told = Sinks.empty();
        Signals.handle("TERM", () -> told.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST));
        try (PluginServer unused = start.get()) {
            awaitDone(Mono.firstWithSignal(told.asMono(), other));
            return ExitCode.DONE;
        }
    }

    static final class Places {
        @Option(names = "--sockets", paramLabel = "DIR", description = "Where the instance manager looks for plugins.")
        String sockets = PodPaths.SOCKETS;

        @Option(names = "--data-directory", paramLabel = "DIR", description = "The instance's data directory.")
        String data = PodPaths.DATA;
    }

    @Command(name = "operator", header = "Adds Tidemark to the pods of each Cluster that asks for it.")
    static final class Operator implements Verb {
        @Option(names = "--image", paramLabel = "IMAGE", required = true, description = "Tidemark's image.")
        String image = "";

        @Option(
                names = "--certificates",
                paramLabel = "DIR",
                required = true,
                description = "Has tls.crt, tls.key, and the operator's client.crt.")
        String certificates = "";

        @Option(names = "--port", paramLabel = "N", description = "The port for the operator.")
        int port = 9090;

        @Option(
                names = "--resources",
                paramLabel = "JSON",
                description = "The requests and limits of Tidemark's containers.")
        String resources = "{}";

        @Override
        public ExitCode run(CommandContext context) {
            Path directory = Path.of(certificates);
            return untilTold(
                    () -> plugin(context).besideOperator(new InetSocketAddress(port), directory, image, resources),
                    plugin(context).untilRenewed(directory));
        }
    }

    @Command(name = "install", header = "Copies this installation into a volume of the pod.")
    static final class Install implements Verb {
        @Parameters(paramLabel = "DIR", description = "Where the volume is mounted.")
        String target = "";

        @Override
        public ExitCode run(CommandContext context) {
            ProgramCopy.make(requireNonNull(context.installation().libraries().getParent()), Path.of(target));
            return ExitCode.DONE;
        }
    }

    @Command(name = "recovery", header = "Restores the data directory in the Job of a recovery.")
    static final class Recovery implements Verb {
        @Mixin
        Places places = new Places();

        @Override
        public ExitCode run(CommandContext context) {
            return untilTold(
                    () -> plugin(context).besideRecovery(Path.of(places.sockets), Path.of(places.data)), Mono.never());
        }
    }

    @Command(name = "sidecar", header = "Runs the daemon beside an instance, and answers its instance manager.")
    static final class BesideInstance implements Verb, Instance.Daemon {
        private static final Duration BETWEEN_READINGS = Duration.ofSeconds(3);

        @Mixin
        Places places = new Places();

        private final Sinks.One<ServedWork> work = Sinks.one();
        private volatile @Nullable ServedWork running;
        private volatile @Nullable UsageError unusable;

        /** The server starts only when this socket exists. So it is there even while the configuration cannot be used. */
        @Override
        public ExitCode run(CommandContext context) {
            DaemonCommand daemon = new DaemonCommand();
            List<String> options = new ArrayList<>();
            Optional.ofNullable(context.options().file(context.workingDirectory()))
                    .ifPresent(file -> options.addAll(List.of("--config", file.toString())));
            context.options().set().forEach(setting -> options.addAll(List.of("--set", setting)));
            try (Sidecar sidecar =
                    plugin(context).besideInstance(Path.of(places.sockets), Path.of(places.data), options, this)) {
                while (!isUsable(context)) {
                    awaitDone(Mono.delay(BETWEEN_READINGS, context.files()));
                }
                return daemon.run(context, (started, ending) -> {
                    running = started;
                    work.emitValue(started, Sinks.EmitFailureHandler.FAIL_FAST);
                    Signals.handle("TERM", () -> {
                        sidecar.archiveWhatIsLeft();
                        ending.end("SIGTERM");
                    });
                });
            }
        }

        private boolean isUsable(CommandContext context) {
            try {
                DaemonCommand.read(context).configuration().repositories(List.of());
                unusable = null;
            } catch (UsageError why) {
                if (unusable == null) {
                    context.console().err().println(ErrorText.of(why));
                }
                unusable = new UsageError(
                        why.getMessage()
                                + why.details().stream().map("; "::concat).collect(Collectors.joining()),
                        "the Secret that the plugin's parameter names must exist, and have tidemark.yaml and the files that it names",
                        why);
            }
            return unusable == null;
        }

        @Override
        public Optional<Standing> standing() {
            return Optional.ofNullable(running).map(ServedWork::standing);
        }

        @Override
        public Mono<Void> with(Function<Service, Mono<Void>> steps) {
            UsageError why = unusable;
            return why != null ? Mono.error(why) : work.asMono().flatMap(started -> started.with(steps));
        }
    }
}
