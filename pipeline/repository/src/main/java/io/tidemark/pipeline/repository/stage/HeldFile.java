package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A whole file in memory, outside of Java's heap. On the heap, each garbage collection would move its many megabytes, and the
 * small buffers that bring the file could not be used again. The content is given away once; closing this object releases it if
 * that has not happened. For any thread.
 */
public final class HeldFile implements AutoCloseable {
    private static final int SLAB_BYTES = 1 << 20;
    private static final int BUFFER_BYTES = 1 << 16;

    private @Nullable Deque<ByteBuf> slabs = new ArrayDeque<>();

    private HeldFile() {}

    /**
     * Reads all of the content, given, into memory. Emits when the content has completed. An error or a cancellation leaves
     * nothing in memory.
     */
    public static Mono<HeldFile> of(Flux<ByteBuf> content) {
        return content.collect(HeldFile::new, HeldFile::add)
                .contextWrite(Buffers::releasing)
                .doOnDiscard(HeldFile.class, HeldFile::close);
    }

    /** If this fails, the operator that called it discards the buffer. */
    private synchronized void add(ByteBuf given) {
        while (slabs != null && given.isReadable()) {
            ByteBuf slab = slabs.peekLast();
            if (slab == null || !slab.isWritable()) {
                slab = ByteBufAllocator.DEFAULT.directBuffer(SLAB_BYTES, SLAB_BYTES);
                slabs.add(slab);
            }
            slab.writeBytes(given, Math.min(given.readableBytes(), slab.writableBytes()));
        }
        given.release();
    }

    /**
     * Returns the content, for one subscription. A second one fails with {@link IllegalStateException}. Buffers are given, on
     * the heap, at most 64 KiB each, and shared with nobody.
     */
    public Flux<ByteBuf> give() {
        return Flux.defer(() -> {
            Deque<ByteBuf> taken = take();
            return taken == null
                    ? Flux.error(new IllegalStateException("the content of a held file was given away before"))
                    : Flux.generate(
                            () -> taken,
                            (left, sink) -> {
                                ByteBuf slab = left.peek();
                                if (slab == null) {
                                    sink.complete();
                                    return left;
                                }
                                sink.next(next(slab));
                                if (!slab.isReadable()) {
                                    left.remove().release();
                                }
                                return left;
                            },
                            left -> left.forEach(ByteBuf::release));
        });
    }

    private static ByteBuf next(ByteBuf slab) {
        int length = Math.min(BUFFER_BYTES, slab.readableBytes());
        ByteBuf next = ByteBufAllocator.DEFAULT.heapBuffer(length, length);
        slab.readBytes(next, length);
        return next;
    }

    private synchronized @Nullable Deque<ByteBuf> take() {
        Deque<ByteBuf> taken = slabs;
        slabs = null;
        return taken;
    }

    @Override
    public void close() {
        Deque<ByteBuf> left = take();
        if (left != null) {
            left.forEach(ByteBuf::release);
        }
    }
}
