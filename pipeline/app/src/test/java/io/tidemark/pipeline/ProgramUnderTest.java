package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.version.ProductBuild;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/**
 * Runs commands of Tidemark. Each has threads, clients and keys of its own.
 *
 * @param directory the installation seems to be there: a restore writes its {@code bin/tidemark} into the restore_command of the copy
 */
record ProgramUnderTest(Path directory, Map<String, String> environment) {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");
    private static final String LAUNCHER = "tidemark.launcher";

    record Ended(int code, String out, String err) {
        String said() {
            return out + err;
        }
    }

    /** Runs a command in this process, because to start Java takes several seconds. */
    Ended run(String... args) {
        return runIn(directory, List.of(), args);
    }

    /** @param settings values of {@code --set} */
    Ended runIn(Path workingDirectory, List<String> settings, String... words) {
        String[] args = arguments(settings, words).toArray(String[]::new);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream errors = new PrintStream(err, /* autoFlush= */ true, StandardCharsets.UTF_8);
        Invocation invocation = Wiring.parse(args);
        Console console = new Console(
                new PrintStream(out, /* autoFlush= */ true, StandardCharsets.UTF_8),
                Console.Sink.OTHER,
                errors,
                Console.Sink.OTHER,
                invocation.options().verbosity());
        CommandContext context = Wiring.context(
                new Engine(Clock.systemUTC(), environment, ProductBuild::line),
                new CommandContext.Caller(
                        invocation.options(), console, workingDirectory, InstalledPlace::ofThisProcess),
                Contract.of(args));
        PrintStream ofTests = System.err;
        // Events are logged there.
        System.setErr(errors);
        try {
            int code = Contract.of(args).number(carryOut(invocation, context, directory));
            return new Ended(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
        } finally {
            System.setErr(ofTests);
        }
    }

    /** Runs a command to its end, prints its failure, and ends the threads of its context. */
    static ExitCode carryOut(Invocation invocation, CommandContext context, Path installation) {
        Output err = context.console().err();
        System.setProperty(LAUNCHER, installation.resolve("bin/tidemark").toString());
        try {
            return Await.sequential(() -> invocation.verb().run(context))
                    .doOnError(failure -> err.println(ErrorText.of(failure)))
                    .doOnError(
                            failure -> ExitCode.of(failure) == ExitCode.BUG,
                            failure -> failure.printStackTrace(err.verbatim()))
                    .onErrorResume(failure -> Mono.just(ExitCode.of(failure)))
                    .defaultIfEmpty(ExitCode.DONE)
                    .block();
        } finally {
            System.clearProperty(LAUNCHER);
            context.site().settle();
        }
    }

    /** For tests of locks between processes, and of all that a process prints. */
    Ended runInOwnProcess(String... args) throws IOException, InterruptedException {
        return runInOwnProcess(directory, List.of(), args);
    }

    Ended runInOwnProcess(Path workingDirectory, List<String> settings, String... words)
            throws IOException, InterruptedException {
        List<String> command = java();
        command.add("-D" + LAUNCHER + "=" + directory.resolve("bin/tidemark"));
        command.add("io.tidemark.pipeline.Main");
        command.addAll(arguments(settings, words));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("TIDEMARK_"));
        builder.environment().putAll(environment);
        Path out = Files.createTempFile(directory, "said", ".out");
        Path err = Files.createTempFile(directory, "said", ".err");
        Process process = builder.directory(workingDirectory.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).as("has ended").isTrue();
        return new Ended(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    /** Returns the first words of a command that starts Java. It sees no more of the host than this process does. */
    static List<String> java() {
        List<String> command = new ArrayList<>(List.of(JAVA.toString(), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
        command.add("-D" + HostFiles.ROOT + "=" + HostFiles.at("/"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        return command;
    }

    private static List<String> arguments(List<String> settings, String... words) {
        return Stream.concat(Stream.of(words), settings.stream().flatMap(setting -> Stream.of("--set", setting)))
                .toList();
    }
}
