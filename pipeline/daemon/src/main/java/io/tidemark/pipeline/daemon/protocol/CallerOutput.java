package io.tidemark.pipeline.daemon.protocol;

/**
 * Receives what the caller is to read while his call is worked on. May be called from any thread; never blocks and never
 * throws. After the verdict, or when the caller has gone, nothing happens. A text of several lines is sent as several lines.
 */
public interface CallerOutput {
    /** Sends a line for the caller's standard error, as the command itself would print it. */
    void say(String line);

    /** Sends a line for the caller's standard output. */
    void print(String line);

    /** Returns a receiver that ignores everything. */
    static CallerOutput nobody() {
        return new CallerOutput() {
            @Override
            public void say(String line) {}

            @Override
            public void print(String line) {}
        };
    }
}
