package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.runtime.report.Printable;

/**
 * Writes events as lines on standard error, for archive-push and archive-get. PostgreSQL appends these lines to its own log.
 */
public final class StderrEvents implements EventLog {
    private final Console console;

    public StderrEvents(Console console) {
        this.console = console;
    }

    @Override
    public void report(Event event) {
        Severity least = console.verbosity() == Verbosity.QUIET ? Severity.WARN : Severity.INFO;
        if (event.kind().severity().compareTo(least) < 0) {
            return;
        }
        console.err().println(line(event));
    }

    /** Returns the line as it appears in PostgreSQL's log. */
    public static String line(Event event) {
        StringBuilder line = new StringBuilder("tidemark: ");
        if (event.kind().severity() != Severity.INFO) {
            line.append(event.kind().severity() == Severity.WARN ? "warning: " : "error: ");
        }
        line.append(event.kind().message());
        for (Event.Field field : event.fields()) {
            line.append(' ').append(field.name()).append('=').append(Printable.of(field.value()));
        }
        return line.append(" (").append(event.kind().code()).append(')').toString();
    }
}
