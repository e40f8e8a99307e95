package io.tidemark.it.inprocess;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.Wiring;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Stores;
import io.tidemark.pipeline.version.ProductBuild;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;

/** Runs commands of Tidemark in the test's process, so that a scenario with hundreds of them needs no further JVM. */
public final class InProcessCommand {
    /** All commands share its threads. */
    public static final Engine ENGINE = new Engine(Clock.systemUTC(), Map.of(), ProductBuild::line);

    private InProcessCommand() {}

    /** The exit code and the output of a command. */
    public record Answer(int exit, String said) {
        /** Returns this answer if the command succeeded, and fails otherwise. */
        public Answer succeeded() {
            if (exit != 0) {
                throw new AssertionError("exit " + exit + "\n" + said);
            }
            return this;
        }
    }

    /** Runs a command to its end, in this working directory and with these stores. */
    public static Answer run(Path directory, Duration limit, Stores stores, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(out, /* autoFlush= */ true, StandardCharsets.UTF_8);
        Contract contract = Contract.of(CommandWords.command(words));
        ExitCode code;
        try {
            Invocation invocation = Wiring.parse(words);
            CommandContext context = context(invocation.options(), directory, stream, stores);
            try {
                code = requireNonNull(
                        Await.sequential(() -> invocation.verb().run(context)).block(limit));
            } finally {
                context.site().close();
            }
        } catch (RuntimeException failure) {
            code = ExitCode.of(failure);
            stream.println(ErrorText.of(failure));
        }
        return new Answer(contract.number(code), out.toString(StandardCharsets.UTF_8));
    }

    /** Returns a context that prints everything to this stream. */
    public static CommandContext context(GlobalOptions options, Path directory, PrintStream stream, Stores stores) {
        Console console =
                new Console(stream, Console.Sink.OTHER, stream, Console.Sink.OTHER, GlobalOptions.Verbosity.NORMAL);
        Path root = Path.of(System.getProperty("tidemark.root"));
        Installation installed =
                new Installation(root.resolve("deploy/bin/tidemark"), root.resolve("pipeline/target/tidemark/lib"));
        EventLog events =
                event -> stream.println(event.kind().code() + " " + event.kind().message() + " " + event.fields());
        CommandContext context = new CommandContext(
                ENGINE,
                new CommandContext.Caller(options, console, directory, () -> installed),
                Occasion.COMMAND,
                any -> events);
        return context.with(context.site().with(stores));
    }
}
