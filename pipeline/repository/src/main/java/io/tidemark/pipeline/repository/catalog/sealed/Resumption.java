package io.tidemark.pipeline.repository.catalog.sealed;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.sinks.ObjectName;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Continues a flow of bytes from a second object, after the first object has failed in the middle. Both objects are authentic,
 * so a CRC is enough to show that they hold the same file. For one subscription.
 */
public final class Resumption {
    private final ObjectName name;
    private final CRC32C given = new CRC32C();
    private long count;

    public Resumption(ObjectName name) {
        this.name = name;
    }

    /** @param buffer lent; the reader has got it from the first object */
    public void count(ByteBuf buffer) {
        given.update(buffer.nioBuffer());
        count += buffer.readableBytes();
    }

    /** Returns the bytes that the reader does not have yet. */
    public Flux<ByteBuf> rest(Flux<ByteBuf> whole) {
        if (count == 0) {
            return whole;
        }
        long expected = given.getValue();
        AtomicLong left = new AtomicLong(count);
        CRC32C skipped = new CRC32C();
        return whole.map(buffer -> {
                    int length = (int) Math.min(left.get(), buffer.readableBytes());
                    skipped.update(buffer.nioBuffer(buffer.readerIndex(), length));
                    buffer.skipBytes(length);
                    if (left.addAndGet(-length) == 0 && skipped.getValue() != expected) {
                        buffer.release();
                        throw different();
                    }
                    return buffer;
                })
                .<ByteBuf>handle((buffer, sink) -> {
                    if (buffer.isReadable()) {
                        sink.next(buffer);
                    } else {
                        buffer.release();
                    }
                })
                .concatWith(Mono.defer(() -> left.get() == 0 ? Mono.empty() : Mono.error(different())));
    }

    private IntegrityFailed different() {
        return new IntegrityFailed(name + " is corrupt, and the object beside it holds another file");
    }
}
