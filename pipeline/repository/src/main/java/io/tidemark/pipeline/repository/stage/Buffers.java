package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.context.Context;

/**
 * Begins and ends a flow of buffers. Each buffer is released exactly once, also one that is on its way when the caller cancels.
 *
 * <p>Reactor's own {@code doOnDiscard} is not used for buffers: with nested flows it calls both handlers, and operators such as
 * {@code then()} discard buffers that are released already.
 */
public final class Buffers {
    /** The key under which Reactor finds the handler for elements that an operator discards. */
    private static final String DISCARD = "reactor.onDiscard.local";

    private Buffers() {}

    /**
     * Returns a flow of one buffer, which each subscriber gets anew. Use this instead of {@code Flux.just(buffer)}: if a cancellation
     * and a request come at the same time, that operator both discards and emits its item.
     *
     * @param bytes lent; they must not change while the flow is used
     */
    public static Flux<ByteBuf> of(ByteBuffer bytes) {
        return Flux.just(bytes).map(Unpooled::wrappedBuffer);
    }

    /** Does the same for an array. */
    public static Flux<ByteBuf> of(byte[] bytes) {
        return of(ByteBuffer.wrap(bytes));
    }

    /**
     * Returns the same buffers, given, on a thread of the scheduler. Use this instead of {@code publishOn}: after a cancellation, that operator may
     * keep the buffers in its queue, or discard one of them twice.
     */
    public static Flux<ByteBuf> on(Scheduler scheduler, Flux<ByteBuf> content) {
        return MachineFlux.on(scheduler, content, Unchanged::new);
    }

    private static final class Unchanged implements ByteMachine {
        private final PassingBuffer passing = new PassingBuffer();

        @Override
        public void offer(ByteBuf input) {
            passing.hold(input);
        }

        @Override
        public void end() {}

        @Override
        public @Nullable ByteBuf poll() {
            return passing.take();
        }

        @Override
        public void close() {
            passing.release();
        }
    }

    /**
     * Returns the same number of bytes, given, with zeros after the first ones. The content is still read to its end, which proves it.
     *
     * @param content given, and perhaps shared, so its bytes are not changed
     */
    public static Flux<ByteBuf> withZerosAfter(long kept, Flux<ByteBuf> content) {
        return Flux.defer(() -> {
            AtomicLong left = new AtomicLong(kept);
            return content.map(bytes -> keeping(bytes, left.getAndAdd(-bytes.readableBytes())));
        });
    }

    private static ByteBuf keeping(ByteBuf bytes, long count) {
        if (count >= bytes.readableBytes()) {
            return bytes;
        }
        byte[] cut = new byte[bytes.readableBytes()];
        bytes.getBytes(bytes.readerIndex(), cut, 0, (int) Math.max(0, count));
        bytes.release();
        return Unpooled.wrappedBuffer(cut);
    }

    /**
     * Calls {@code use} for each buffer, in order.
     *
     * @param content given
     * @param use gets each buffer, lent; an exception ends the flow
     */
    public static Mono<Void> each(Flux<ByteBuf> content, Consumer<ByteBuf> use) {
        return used(content, use).then();
    }

    /** Does the same, and emits once for each buffer, so that the caller can end the flow early. */
    public static Flux<Boolean> used(Flux<ByteBuf> content, Consumer<ByteBuf> use) {
        return content.contextWrite(Buffers::releasing).map(buffer -> {
            try {
                use.accept(buffer);
            } finally {
                buffer.release();
            }
            return Boolean.TRUE;
        });
    }

    /**
     * Reads everything, for the sake of the stages on the way.
     *
     * @param content given
     */
    public static Mono<Void> drained(Flux<ByteBuf> content) {
        return each(content, buffer -> {});
    }

    /**
     * Returns a result that is built up from all buffers.
     *
     * @param content given
     * @param start makes an empty result for each subscription
     * @param add adds a buffer to the result; buffers come in order and are lent
     */
    public static <T> Mono<T> fold(Flux<ByteBuf> content, Supplier<T> start, BiConsumer<T, ByteBuf> add) {
        return Mono.defer(() -> {
            T all = start.get();
            return each(content, buffer -> add.accept(all, buffer)).thenReturn(all);
        });
    }

    /**
     * Returns all bytes in one array.
     *
     * @param content given; the caller has limited its length
     */
    public static Mono<byte[]> bytes(Flux<ByteBuf> content) {
        return fold(content, ByteArrayOutputStream::new, (all, buffer) -> all.writeBytes(ByteBufUtil.getBytes(buffer)))
                .map(ByteArrayOutputStream::toByteArray);
    }

    /**
     * For {@code contextWrite}, below operators that hold buffers back, such as queues: if they are cancelled, these buffers
     * are released.
     */
    public static Context releasing(Context context) {
        @Nullable Consumer<Object> others = context.getOrDefault(DISCARD, null);
        return context.put(DISCARD, new Releasing(others));
    }

    private record Releasing(@Nullable Consumer<Object> others) implements Consumer<Object> {
        @Override
        public void accept(Object discarded) {
            if (discarded instanceof ByteBuf buffer) {
                buffer.release();
            } else if (others != null) {
                others.accept(discarded);
            }
        }
    }
}
