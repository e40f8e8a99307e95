package io.tidemark.pipeline.archive.standby;

import io.tidemark.pipeline.keys.TimeMarks;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What a call of archive-get needs if its server is a standby.
 *
 * @param state asks the server; empty if that fails
 * @param marks remember outages from one call to the next; null if nothing can be remembered
 */
public record StandbyOptions(
        Caller caller,
        WithoutArchive withoutArchive,
        Mono<StandbyState> state,
        @Nullable TimeMarks marks) {
    public static final StandbyOptions NONE =
            new StandbyOptions(Caller.PERSON, WithoutArchive.WAIT, Mono.empty(), null);

    /** The program that has called archive-get. */
    public enum Caller {
        /** A person or another program, such as pg_rewind. The answer ends no recovery. */
        PERSON,
        SERVER,
        /** The server has put zeros for {@code %r}: its replay has not begun, or has ended. */
        SERVER_OUTSIDE_REPLAY
    }

    /** What a promotion does if a required repository cannot be read. */
    public enum WithoutArchive {
        WAIT,
        /** The option {@code --standby}. */
        GO_ON
    }
}
