package io.tidemark.pipeline.catalog.sealed;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.failure.KeysFailed;
import java.util.List;
import reactor.core.publisher.Flux;

/** Decrypts WAL segments that were archived without their key, and so are still encrypted by pg_tde. */
@FunctionalInterface
public interface EncryptedSegments {
    /** For readers that have no access to pg_tde's keys. */
    EncryptedSegments WITHOUT_KEYS = (objects, forms) -> Flux.error(new KeysFailed(
            forms.get(0).name().walSegment() + " is still encrypted by pg_tde", "`tidemark wal convert` decrypts it"));

    /**
     * Emits the decrypted segment from the first object that can be decrypted. The buffers are given.
     *
     * @param forms the objects that hold one complete segment, at least one. Each node may have archived its own
     * @return fails with {@link KeysFailed} if no key is available, and with {@code IntegrityFailed} if the result is not WAL
     */
    Flux<ByteBuf> decrypted(SealedObjects objects, List<SegmentForm> forms);
}
