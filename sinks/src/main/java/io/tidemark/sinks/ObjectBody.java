package io.tidemark.sinks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.OptionalLong;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;

/**
 * The content of an object that is to be stored. It can be read several times, so that a failed put can be repeated.
 *
 * <p>Each reading must give the same content, but not necessarily the same bytes: a sealed body uses a new salt and nonce for
 * each subscription.
 */
public interface ObjectBody {

    /**
     * Returns the bytes in order, in buffers of any size above 0, which the receiver releases. Each subscription reads from the
     * start, and several may run at once. Nothing is read without demand. Errors of the source are passed on. Cancelling closes
     * the source.
     */
    Flux<ByteBuf> bytes();

    /** Returns the length in bytes if it is known before reading. For a compressed body it never is. */
    OptionalLong sizeBytes();

    /** Returns a body with a copy of these bytes. */
    static ObjectBody of(byte[] content) {
        byte[] copy = content.clone();
        return new ObjectBody() {
            @Override
            public Flux<ByteBuf> bytes() {
                // Flux.just gets no buffer, because a cancellation can make it both discard and emit its item.
                return copy.length == 0 ? Flux.empty() : Flux.just(copy).map(Unpooled::wrappedBuffer);
            }

            @Override
            public OptionalLong sizeBytes() {
                return OptionalLong.of(copy.length);
            }
        };
    }

    /** Returns a body of unknown length. {@code source} is called once for each subscription. */
    static ObjectBody of(Supplier<? extends Flux<ByteBuf>> source) {
        return new ObjectBody() {
            @Override
            public Flux<ByteBuf> bytes() {
                return Flux.defer(source);
            }

            @Override
            public OptionalLong sizeBytes() {
                return OptionalLong.empty();
            }
        };
    }

    /**
     * Returns a body of known length. {@code source} is called once for each subscription. If it gives another length, the put
     * fails.
     */
    static ObjectBody of(Supplier<? extends Flux<ByteBuf>> source, long sizeBytes) {
        return new ObjectBody() {
            @Override
            public Flux<ByteBuf> bytes() {
                return Flux.defer(source);
            }

            @Override
            public OptionalLong sizeBytes() {
                return OptionalLong.of(sizeBytes);
            }
        };
    }
}
