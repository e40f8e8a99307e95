package io.tidemark.pipeline.cli.command;

import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.runtime.report.FailureKinds;

/**
 * The exit codes, as the table in docs/reference/exit-codes.md has them. A code never gets another meaning. {@code ExitCodeTest} compares
 * the table with this list.
 */
public enum ExitCode {
    DONE(0, "done, durable"),
    /** Not in the table, since Nagios has codes of its own. */
    WARNING(1, "check --nagios only: a warning"),
    /** Not in the table either. */
    CRITICAL(2, "check --nagios only: critical"),
    ABSENT(1, "archive-get only: absent, for certain"),
    USAGE(2, "usage or configuration"),
    NOT_IN_THIS_VERSION(3, "not in this version"),
    INTEGRITY(4, "integrity: damaged, forged, conflicting content, wrong cluster"),
    KEYS(5, "keys: missing, denied, unreachable, in the wrong state, of another check value"),
    STORE(6, "store: unreachable, denied, missing, full"),
    POSTGRES(7, "PostgreSQL: unreachable, refused, wrong version, missing privilege"),
    REFUSED(8, "refused for safety: nothing was done"),
    BUSY(9, "busy: another run holds the cluster"),
    DEADLINE(10, "deadline passed, interrupted"),
    BUG(70, "a bug; the message names the report file"),
    /** PostgreSQL stops its recovery after every code above 125. */
    DOUBT(205, "archive-get only: in doubt, for any reason"),
    /** Not in the table, because only the launcher sees it. */
    ASK_AGAIN(206, "archive-get only: a promotion waits");

    private final int number;
    private final String meaning;

    ExitCode(int number, String meaning) {
        this.number = number;
        this.meaning = meaning;
    }

    /** Returns whether the code is in the table of docs/reference/exit-codes.md. The other codes are for Nagios and the launcher. */
    public boolean isOfTheTable() {
        return this != WARNING && this != CRITICAL && this != ASK_AGAIN;
    }

    public int number() {
        return number;
    }

    /** Returns the meaning in the words of docs/reference/exit-codes.md. */
    public String meaning() {
        return meaning;
    }

    /** Returns the exit code for a failure. An exception that Tidemark does not know is a bug. */
    public static ExitCode of(Throwable failure) {
        return FailureKinds.of(failure).map(ExitCode::of).orElse(BUG);
    }

    /** Returns the first failure of two results, so that a command that goes on after a failure ends with that one's code. */
    public static ExitCode first(ExitCode before, ExitCode now) {
        return before == DONE ? now : before;
    }

    public static ExitCode of(FailureKind kind) {
        return switch (kind) {
            case USAGE -> USAGE;
            case NOT_IN_THIS_VERSION -> NOT_IN_THIS_VERSION;
            case INTEGRITY -> INTEGRITY;
            case KEYS -> KEYS;
            case STORE -> STORE;
            case POSTGRES -> POSTGRES;
            case REFUSED -> REFUSED;
            case BUSY -> BUSY;
            case DEADLINE -> DEADLINE;
        };
    }
}
