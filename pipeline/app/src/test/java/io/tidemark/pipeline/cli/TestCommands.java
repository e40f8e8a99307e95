package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Sink;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.version.ProductBuild;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import reactor.core.Exceptions;

/**
 * Runs command lines in the test's process and keeps their output. Supports only commands that need no repository and no
 * PostgreSQL server.
 */
public final class TestCommands {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Path directory;
    private final Clock clock;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Console console = new Console(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            Sink.OTHER,
            new PrintStream(err, true, StandardCharsets.UTF_8),
            Sink.OTHER,
            Verbosity.NORMAL);

    public TestCommands(Path directory) {
        this(directory, Clock.systemUTC());
    }

    public TestCommands(Path directory, Clock clock) {
        this.clock = clock;
        this.directory = directory;
    }

    /** The result of a command. */
    public record Ended(ExitCode code, String out, String err) {}

    /** Parses and runs a command line as the class Main does, and returns its exit code and output. */
    public Ended run(String... args) {
        out.reset();
        err.reset();
        ExitCode code;
        try {
            code = run(Commands.parse(args));
        } catch (RuntimeException wrapped) {
            Throwable failure = Exceptions.unwrap(wrapped);
            code = ExitCode.of(failure);
            console.err().println(ErrorText.of(failure));
        }
        return new Ended(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** Returns what was written to standard output since the last command began. */
    public String said() {
        return out.toString(StandardCharsets.UTF_8);
    }

    /** Runs a command that is already parsed. */
    public ExitCode run(Invocation invocation) {
        CommandContext context =
                context(new Engine(clock, Map.of(), ProductBuild::line), invocation.options(), EventLog.silent());
        try {
            return Await.sequential(() -> invocation.verb().run(context)).block(PATIENCE);
        } finally {
            context.site().settle();
        }
    }

    public static Output output(PrintStream stream) {
        return new Console(stream, Console.Sink.OTHER, stream, Console.Sink.OTHER, Verbosity.NORMAL).out();
    }

    /** Returns a site in this directory, for a test that runs a part of a command. */
    public Site site(Engine engine, EventLog events) {
        return context(engine, new GlobalOptions(null, List.of(), null, Verbosity.NORMAL), events)
                .site();
    }

    private CommandContext context(Engine engine, GlobalOptions options, EventLog events) {
        Installation installed = new Installation(Path.of("/opt/tidemark/bin/tidemark"), Path.of("/opt/tidemark/lib"));
        return new CommandContext(
                engine,
                new CommandContext.Caller(options, console, directory, () -> installed),
                Occasion.COMMAND,
                any -> events);
    }
}
