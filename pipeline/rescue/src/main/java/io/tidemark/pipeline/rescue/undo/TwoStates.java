package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.rescue.scratch.ScratchServer;

/** Makes a result from two scratch servers. The first one is gone when the second one starts. The methods block. */
public interface TwoStates<T> extends AutoCloseable {
    /** Reads the server that has replayed the transaction or the period, and nothing after it. */
    void readAfter(ScratchServer after);

    /** Reads the server that has stopped before it. */
    T readBefore(ScratchServer before);

    @Override
    void close();
}
