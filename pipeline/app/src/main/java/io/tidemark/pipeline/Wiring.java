package io.tidemark.pipeline;

import io.tidemark.pipeline.cli.Commands;
import io.tidemark.pipeline.cli.archive.HandParser;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.text.Slf4jEvents;
import io.tidemark.pipeline.cli.text.StderrEvents;
import io.tidemark.pipeline.config.Configuration;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.engine.Engine;
import io.tidemark.pipeline.engine.Occasion;
import io.tidemark.pipeline.engine.console.Console;
import io.tidemark.pipeline.engine.console.GlobalOptions;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/** Connects the arguments of a process with the command that they name, and with the context in which it runs. */
public final class Wiring {
    private static final Duration NO_DEADLINE = Duration.ofDays(3650);
    private static final Duration UNTIL_KNOWN = Duration.ofSeconds(60);

    private Wiring() {}

    /** Returns the command that the arguments ask for. The two commands that PostgreSQL runs for each segment do not load picocli. */
    public static Invocation parse(String... args) {
        return switch (CommandWords.asksForHelp(args) ? Contract.TABLE : Contract.of(args)) {
            case ARCHIVE_COMMAND -> HandParser.archivePush(args);
            case RESTORE_COMMAND -> HandParser.archiveGet(args);
            case TABLE, NAGIOS, ARCHIVE_WRAPPER, RESTORE_WRAPPER -> Commands.parse(args);
        };
    }

    /** Returns the context of a command that has this process to itself. */
    static CommandContext context(GlobalOptions options, Console streams, Contract contract) {
        new LateFailures(LateFailures::log).install();
        Console console = streams.with(options.verbosity());
        return context(
                new Engine(Clock.systemUTC(), System.getenv()),
                new CommandContext.Caller(
                        options, console, Path.of("").toAbsolutePath(), InstalledPlace::ofThisProcess),
                contract);
    }

    static CommandContext context(Engine engine, CommandContext.Caller caller, Contract contract) {
        return switch (contract) {
            case ARCHIVE_COMMAND ->
                new CommandContext(engine, caller, Occasion.ONE_FILE_IN, () -> new StderrEvents(caller.console()));
            case RESTORE_COMMAND ->
                new CommandContext(engine, caller, Occasion.ONE_FILE_OUT, () -> new StderrEvents(caller.console()));
            case TABLE, NAGIOS, ARCHIVE_WRAPPER, RESTORE_WRAPPER ->
                new CommandContext(engine, caller, Occasion.COMMAND, () -> new Slf4jEvents(caller.console()));
        };
    }

    /**
     * Returns the time after which {@code Main} gives up. The command's own time limits may not work if it hangs in the operating
     * system.
     */
    static Duration deadline(CommandContext context, Contract contract) {
        Optional<Configuration> known = context.configurationIfRead();
        return switch (contract) {
            case ARCHIVE_COMMAND ->
                known.map(read -> read.archivePush().deadline()).orElse(UNTIL_KNOWN);
            case RESTORE_COMMAND ->
                known.map(read -> read.archiveGet()
                                .deadline()
                                .plus(read.archiveGet().patience()))
                        .orElse(UNTIL_KNOWN);
            case TABLE, NAGIOS, ARCHIVE_WRAPPER, RESTORE_WRAPPER -> NO_DEADLINE;
        };
    }
}
