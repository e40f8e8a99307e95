package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * Holds the one buffer that a machine has taken and not yet given out, for machines that give out the buffers that they took.
 * Not for several threads at a time.
 */
final class PassingBuffer {
    private @Nullable ByteBuf buffer;

    /** @param given only after {@link #take} has returned null, as {@link ByteMachine} promises */
    void hold(ByteBuf given) {
        buffer = given;
    }

    /** Returns the buffer, given; null if there is none. */
    @Nullable
    ByteBuf take() {
        ByteBuf next = buffer;
        buffer = null;
        return next;
    }

    void release() {
        ByteBuf unsent = take();
        if (unsent != null) {
            unsent.release();
        }
    }
}
