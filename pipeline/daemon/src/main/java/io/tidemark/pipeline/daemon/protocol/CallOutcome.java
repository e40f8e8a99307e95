package io.tidemark.pipeline.daemon.protocol;

/** How a call ended. */
public sealed interface CallOutcome {
    /**
     * The work is done, or has failed for good.
     *
     * @param code the exit code that the command ends with; see {@code docs/reference/exit-codes.md}. For archive-get it is 0, 1, 205 or 206
     */
    record Ended(int code) implements CallOutcome {}

    /**
     * Nothing was done for this call, and nothing will be. The command does the work itself.
     *
     * @param why one line, lower case
     */
    record Declined(String why) implements CallOutcome {}
}
