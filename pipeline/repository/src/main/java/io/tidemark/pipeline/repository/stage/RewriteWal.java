package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.tidemark.pipeline.postgres.wal.SegmentRewriter;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Passes a plain segment through a {@link SegmentRewriter}: the same number of bytes comes out, in order, in new buffers. Runs
 * on the thread that brings the bytes. For any number of subscriptions.
 */
public final class RewriteWal {
    private static final int FIRST_BYTES = 1 << 13;

    private final Function<Consumer<ByteBuffer>, SegmentRewriter> rewriters;

    /** @param rewriters makes a rewriter for each subscription, which gives its bytes to this consumer */
    public RewriteWal(Function<Consumer<ByteBuffer>, SegmentRewriter> rewriters) {
        this.rewriters = rewriters;
    }

    public Flux<ByteBuf> apply(Flux<ByteBuf> plain) {
        return MachineFlux.inline(plain, Rewriting::new);
    }

    private final class Rewriting implements ByteMachine {
        private final SegmentRewriter rewriter = rewriters.apply(this::take);
        private int expected = FIRST_BYTES;
        private @Nullable ByteBuf rewritten;

        private void take(ByteBuffer bytes) {
            ByteBuf target = rewritten;
            if (target == null) {
                target = ByteBufAllocator.DEFAULT.heapBuffer(Math.max(expected, bytes.remaining()));
                rewritten = target;
            }
            target.writeBytes(bytes);
        }

        @Override
        public void offer(ByteBuf input) {
            expected = input.readableBytes();
            try {
                rewriter.feed(input.nioBuffer());
            } finally {
                input.release();
            }
        }

        @Override
        public void end() {
            rewriter.finish();
        }

        @Override
        public @Nullable ByteBuf poll() {
            ByteBuf next = rewritten;
            rewritten = null;
            return next;
        }

        @Override
        public void close() {
            ByteBuf unsent = poll();
            if (unsent != null) {
                unsent.release();
            }
        }
    }
}
