package io.tidemark.pipeline;

import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.cli.Commands;
import io.tidemark.pipeline.cli.archive.HandParser;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.cli.text.LogSetup;
import io.tidemark.pipeline.cli.text.Slf4jEvents;
import io.tidemark.pipeline.cli.text.StderrEvents;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.version.ProductBuild;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.s3.StsTransport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/** Connects the arguments of a process with the command that they name, and with the context in which it runs. */
public final class Wiring {
    private static final Duration NO_DEADLINE = Duration.ofDays(3650);
    private static final Duration UNTIL_KNOWN = Duration.ofSeconds(60);

    private Wiring() {}

    /** Sets up the libraries for a process that belongs to Tidemark alone. Call it before one of them is used. */
    static void setSystemProperties() {
        // At its first buffer, Netty's allocator registers events with the flight recorder. That takes a quarter of the
        // processor time of archive-push (JDK 17, class data shared: 970 ms with it, 690 ms without).
        System.setProperty("io.netty.jfr.enabled", "false");
        // picocli would load the classes of all types that it can convert. No option has one of these.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        // picocli would also search all jars for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty(LogSetup.SWITCH, "true");
        // Java and the SDK read these once, and a daemon may get a configuration with a proxy later.
        System.getProperties().putIfAbsent(HttpProxy.DISABLED_SCHEMES, "");
        System.getProperties().putIfAbsent(StsTransport.PROPERTY, StsTransport.NAME);
        // An installation has JNA's own native library unpacked. Otherwise JNA would unpack it into a directory that
        // may forbid programs.
        String natives = System.getProperty("java.library.path", "");
        if (Files.exists(Path.of(natives, "libjnidispatch.so"))) {
            System.setProperty("jna.boot.library.path", natives);
            System.setProperty("jna.nounpack", "true");
        }
    }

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
                new Engine(Clock.systemUTC(), System.getenv(), ProductBuild::line),
                new CommandContext.Caller(
                        options, console, Path.of("").toAbsolutePath(), InstalledPlace::ofThisProcess),
                contract);
    }

    static CommandContext context(Engine engine, CommandContext.Caller caller, Contract contract) {
        return switch (contract) {
            case ARCHIVE_COMMAND ->
                new CommandContext(engine, caller, Occasion.ONE_FILE_IN, console -> new StderrEvents(console));
            case RESTORE_COMMAND ->
                new CommandContext(engine, caller, Occasion.ONE_FILE_OUT, console -> new StderrEvents(console));
            case TABLE, NAGIOS, ARCHIVE_WRAPPER, RESTORE_WRAPPER ->
                new CommandContext(engine, caller, Occasion.COMMAND, console -> new Slf4jEvents(console));
        };
    }

    /**
     * Returns the time after which {@code Main} gives up. The command's own time limits may not work if it hangs in the operating
     * system.
     */
    static Duration deadline(CommandContext context, Contract contract) {
        Optional<Configuration> known = context.site().configurationIfRead();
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
