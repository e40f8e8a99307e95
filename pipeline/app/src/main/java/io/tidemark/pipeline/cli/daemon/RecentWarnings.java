package io.tidemark.pipeline.cli.daemon;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.cli.text.StderrEvents;
import io.tidemark.pipeline.daemon.StatusReport;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Passes events on, and remembers the last warnings and errors for {@code tidemark report}. A daemon in the background has no log, and
 * PostgreSQL's user often may not read the journal.
 */
final class RecentWarnings implements EventLog, StatusReport {
    private static final int MOST_LINES = 30;
    private static final int MOST_CHARACTERS = 500;

    private final EventLog next;
    private final Clock clock;
    private final Deque<String> lines = new ArrayDeque<>();

    RecentWarnings(EventLog next, Clock clock) {
        this.next = next;
        this.clock = clock;
    }

    @Override
    public void report(Event event) {
        if (event.kind().severity().compareTo(Severity.WARN) >= 0) {
            String line = HostTime.seconds(clock.instant()) + " " + StderrEvents.line(event);
            remember(
                    line.length() <= MOST_CHARACTERS
                            ? line
                            : line.substring(0, MOST_CHARACTERS) + "… ("
                                    + event.kind().code() + ")");
        }
        next.report(event);
    }

    private synchronized void remember(String line) {
        if (lines.size() == MOST_LINES) {
            lines.removeFirst();
        }
        lines.addLast(line);
    }

    @Override
    public synchronized Status now() {
        return new Shown(List.copyOf(lines));
    }

    /** People get the findings instead, which say what still holds. */
    private record Shown(List<String> recentWarnings) implements Status {
        @Override
        public List<String> text() {
            return List.of();
        }

        @Override
        public Record json() {
            return this;
        }
    }
}
