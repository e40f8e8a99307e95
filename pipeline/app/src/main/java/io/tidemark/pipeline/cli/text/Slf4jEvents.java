package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.runtime.report.Printable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Writes events to SLF4J, for all commands but archive-push and archive-get: a constant message with the code and the fields as
 * key-value pairs.
 */
public final class Slf4jEvents implements EventLog {
    private final Console console;
    private final Logger logger;

    public Slf4jEvents(Console console) {
        this.console = console;
        this.logger = LoggerFactory.getLogger("tidemark");
    }

    @Override
    public void report(Event reported) {
        Event event = reported.with(console.hints());
        if (console.verbosity() == Verbosity.QUIET && event.kind().severity().compareTo(Severity.WARN) < 0) {
            return;
        }
        LoggingEventBuilder line = logger.atLevel(level(event.kind().severity()))
                .setMessage(event.kind().message())
                .addKeyValue("code", event.kind().code());
        for (Event.Field field : event.fields()) {
            line = line.addKeyValue(field.name(), Printable.of(field.value()));
        }
        console.erase();
        line.log();
    }

    private static Level level(Severity severity) {
        return switch (severity) {
            case DEBUG -> Level.DEBUG;
            case INFO -> Level.INFO;
            case WARN -> Level.WARN;
            case ERROR -> Level.ERROR;
        };
    }
}
