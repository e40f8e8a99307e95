package io.tidemark.pipeline.base.event;

import org.jspecify.annotations.Nullable;

/**
 * Receives the progress of a long run, in bytes of the cluster before compression. Called often and from any thread; never
 * blocks.
 */
public interface Progress {
    /** Says how many bytes there will be. May be called again when more is known. */
    void expect(long bytes);

    /**
     * Says how many bytes and how many steps there will be.
     *
     * @param steps the sum of all later calls of {@link #advance(long, long)}; {@link #advance(long)} counts as one step
     */
    default void expect(long bytes, long steps) {
        expect(bytes);
    }

    /** Says that some more bytes are done, in one step. */
    void advance(long bytes);

    /** Says that some more bytes are done, in several steps. For work that takes time although it has few bytes or none. */
    default void advance(long bytes, long steps) {
        advance(bytes);
    }

    /** Says why the work does not get on; null if nothing is known to hold it up. */
    default void waitsFor(@Nullable String cause) {}

    /** Returns a receiver that ignores everything. */
    static Progress silent() {
        return new Progress() {
            @Override
            public void expect(long bytes) {}

            @Override
            public void advance(long bytes) {}
        };
    }
}
