package io.tidemark.pipeline.backup.run;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.tidemark.crypto.seal.SealGeometry;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.FactsFrame;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * One pack of this backup. While it is filled, chunks are appended; then its content is uploaded, as often as needed. Its bytes
 * lie in buffers of 1 MiB outside the heap, which {@link #release} frees. For one thread until {@link #end}, then for any
 * number.
 */
final class NewPack {
    private static final int SLAB_BYTES = 1 << 20;

    private final int number;
    private final ByteBufAllocator allocator;
    private final List<ByteBuf> slabs = new ArrayList<>();
    private long length;
    private @Nullable Function<String, Facts> withDigest;
    private @Nullable Facts facts;

    NewPack(int number, ByteBufAllocator allocator) {
        this.number = number;
        this.allocator = allocator;
    }

    void append(byte[] bytes, int count) {
        int from = 0;
        while (from < count) {
            ByteBuf slab = slabWithRoom();
            int part = Math.min(count - from, slab.writableBytes());
            slab.writeBytes(bytes, from, part);
            from += part;
        }
        length += count;
    }

    /** Returns the length of the content in bytes. */
    long length() {
        return length;
    }

    /** @param factsOf gets the SHA-256 of the content. That is computed later, so that the thread which fills all packs need not do it */
    synchronized void end(Function<String, Facts> factsOf) {
        withDigest = factsOf;
    }

    int number() {
        return number;
    }

    /** Returns the compressed chunks, given. They are the same at each call. Must not be used after {@link #release}. */
    Flux<ByteBuf> frames() {
        // After a cancellation, Flux.fromIterable would discard the other slabs, which the next attempt needs.
        return Flux.range(0, slabs.size()).map(index -> slabs.get(index).retainedDuplicate());
    }

    /** Returns the length of the sealed object in bytes. */
    long objectLength() {
        int json = facts().toJson().getBytes(StandardCharsets.UTF_8).length;
        return SealGeometry.sealedLength(length + FactsFrame.HEADER_BYTES + json + FactsFrame.FOOTER_BYTES);
    }

    /** Returns the metadata. The first call reads all of the content. */
    synchronized Facts facts() {
        if (withDigest == null) {
            throw new IllegalStateException("pack " + number + " is still being filled");
        }
        if (facts == null) {
            MessageDigest digest = DigestStage.newSha256();
            slabs.forEach(slab -> digest.update(slab.nioBuffer()));
            facts = withDigest.apply(HexFormat.of().formatHex(digest.digest()));
        }
        return facts;
    }

    /** Waits for a thread that is computing the digest. */
    synchronized void release() {
        slabs.forEach(ByteBuf::release);
        slabs.clear();
    }

    private ByteBuf slabWithRoom() {
        ByteBuf last = slabs.isEmpty() ? null : slabs.get(slabs.size() - 1);
        if (last != null && last.isWritable()) {
            return last;
        }
        ByteBuf fresh = allocator.directBuffer(SLAB_BYTES, SLAB_BYTES);
        slabs.add(fresh);
        return fresh;
    }
}
