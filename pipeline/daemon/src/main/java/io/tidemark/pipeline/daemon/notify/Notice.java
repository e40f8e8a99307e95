package io.tidemark.pipeline.daemon.notify;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.runtime.report.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.stream.Collectors;

/** One message to people. */
record Notice(State state, String host, Problem problem) {
    /** Chat servers refuse or cut long messages, and a pipe takes this much without waiting. */
    private static final int MOST_DETAIL = 3000;

    enum State {
        PROBLEM("PROBLEM"),
        REMINDER("STILL A PROBLEM"),
        RESOLVED("RESOLVED"),
        /** Nothing is known about the problem any more, because the configuration has changed. */
        UNWATCHED("NO LONGER WATCHED"),
        TEST("TEST");

        private final String heading;

        State(String heading) {
            this.heading = heading;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Notice test(String host, Instant now) {
        return new Notice(
                State.TEST,
                host,
                new Problem(
                        "test",
                        "notifications arrive",
                        "Somebody has run `tidemark notify test`. Nothing is wrong.",
                        now,
                        now,
                        null,
                        null));
    }

    /** Returns one line, which never begins with a hyphen. */
    String subject() {
        return Printable.of("Tidemark on " + host + ": " + state.heading + ": " + problem.subject());
    }

    /** Returns the subject, and the lines below it. */
    String text() {
        String detail = problem.detail().length() > MOST_DETAIL
                ? problem.detail().substring(0, MOST_DETAIL) + "..."
                : problem.detail();
        String since = "It began at " + HostTime.seconds(problem.since());
        String body = switch (state) {
            case PROBLEM, TEST -> detail;
            case REMINDER -> since + ".\n" + detail;
            case RESOLVED ->
                since + " and lasted "
                        + WaitingWal.time(Duration.between(problem.since(), requireNonNull(problem.ended()))) + "."
                        + (problem.told() == null ? " No message could be sent meanwhile. It was:\n" + detail : "");
            case UNWATCHED ->
                since + ". The service has not been able to see this for some time, so it may not be over.";
        };
        return subject() + "\n" + body.lines().map(Printable::of).collect(Collectors.joining("\n"));
    }
}
