package io.tidemark.pipeline.repository.catalog;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import reactor.core.publisher.Mono;

/** Reads small objects that are not sealed, which are the marker and the keysets. */
public final class SmallObject {
    private SmallObject() {}

    /**
     * Returns the whole object on the heap; the caller keeps it. At most {@code maxBytes} and one buffer of the store are held
     * in memory. Fails with {@link IntegrityFailed} for a longer object, otherwise with the store's errors.
     */
    public static Mono<ByteBuffer> read(ObjectStore store, ObjectName name, int maxBytes) {
        return Buffers.fold(store.get(name), () -> new Limited(name, store.location(), maxBytes), Limited::add)
                .map(all -> ByteBuffer.wrap(all.bytes.toByteArray()));
    }

    private record Limited(ObjectName name, String location, int maxBytes, ByteArrayOutputStream bytes) {
        Limited(ObjectName name, String location, int maxBytes) {
            this(name, location, maxBytes, new ByteArrayOutputStream());
        }

        void add(ByteBuf buffer) {
            if (buffer.readableBytes() > maxBytes - bytes.size()) {
                throw new IntegrityFailed(name + " in " + location + " is longer than " + maxBytes
                        + " bytes, the limit for this kind of object");
            }
            bytes.writeBytes(ByteBufUtil.getBytes(buffer));
        }
    }
}
