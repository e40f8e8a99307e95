package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The synchronous part of a stage: takes buffers, gives buffers, and has no thread of its own. {@link MachineFlux} calls it
 * from one thread at a time: {@code poll} until it returns null, then one {@code offer}, and so on. After the last input it
 * calls {@code end}, then {@code poll} until null.
 */
interface ByteMachine extends AutoCloseable {

    /** Takes one input buffer, given. Called only after {@link #poll} has returned null. */
    void offer(ByteBuf input);

    /** Says that there is no more input. Throws if the input must not end here. */
    void end();

    /**
     * Returns the next output buffer, given; null if more input is needed or, after {@link #end}, if there is no more output.
     */
    @Nullable
    ByteBuf poll();

    /** Releases all buffers. Called exactly once, also after a failure. */
    @Override
    void close();
}
