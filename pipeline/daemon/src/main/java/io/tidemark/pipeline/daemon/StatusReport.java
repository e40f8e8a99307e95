package io.tidemark.pipeline.daemon;

import java.util.List;

/** One part of {@code tidemark daemon status}. The daemon adds a part about itself: version, process, configuration, calls. */
@FunctionalInterface
public interface StatusReport {
    /**
     * Returns the state at this moment, from facts that are already known. Never blocks, and never asks a store or a server.
     */
    Status now();

    /** A state that can be shown to people and to programs. */
    interface Status {
        /** Returns lines for people, in order. Lines below a heading are indented by two blanks. */
        List<String> text();

        /**
         * Returns the same for programs, as a record that {@code json.Json} writes. The members of all parts are put into one JSON object, so their names must not clash:
         * {@code clusters}, {@code repositories}. Names follow {@code info --json}, with the unit at the end ({@code
         * oldestWaitingSeconds}), and never change their meaning.
         */
        Record json();
    }
}
