package io.tidemark.pipeline.daemon;

import java.util.List;
import reactor.core.publisher.Mono;

/** One part of {@code tidemark daemon status}. The daemon adds a part about itself: version, process, configuration, calls. */
@FunctionalInterface
public interface StatusReport {
    /**
     * Returns the state at this moment, from facts that are already known. Never blocks, and never asks a store or a server.
     */
    Status now();

    /** Completes when {@link #now} knows what has just happened on this host, or after a short time. Never fails. */
    default Mono<Void> refreshed() {
        return Mono.empty();
    }

    /** A state that can be shown to people and to programs. */
    interface Status {
        /** The order of the parts in the text. */
        enum Place {
            /** A problem of the daemon itself, which casts doubt on all that follows. */
            FIRST,
            VERDICT,
            REST
        }

        default Place place() {
            return Place.REST;
        }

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
