package io.tidemark.pipeline.repository.catalog.sealed;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.sinks.ObjectName;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import reactor.core.publisher.Flux;

/** Decrypts WAL segments that were archived without their key, and so are still encrypted by pg_tde. */
@FunctionalInterface
public interface WalDecryption {
    /** For readers that have no access to pg_tde's keys. */
    WalDecryption WITHOUT_KEYS = (objects, forms, passedOver, use) -> Flux.error(new KeysFailed(
            forms.get(0).name().walSegment() + " is still encrypted by pg_tde", "`tidemark wal convert` decrypts it"));

    /**
     * Chooses one object of a segment, and holds its keys while it is used.
     *
     * @param forms at least one; all complete, or all partial. Each node may have archived its own
     * @param passedOver hears of the corrupt ones
     * @param use gets the object and its decrypted content, which it may read more than once
     * @return the buffers of {@code use}. Fails with {@link KeysFailed} if no key is available, and with {@code IntegrityFailed} if the result is
     *     not WAL, or if two objects differ
     */
    Flux<ByteBuf> read(
            SealedObjects objects,
            List<SegmentForm> forms,
            BiConsumer<ObjectName, Throwable> passedOver,
            BiFunction<ObjectName, Flux<ByteBuf>, Flux<ByteBuf>> use);
}
