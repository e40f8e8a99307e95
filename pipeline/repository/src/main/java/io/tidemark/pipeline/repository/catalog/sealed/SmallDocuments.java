package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** Reads and writes sealed objects that contain one line of JSON, such as intents, tombstones and records of damage. */
public final class SmallDocuments {
    /** A list of expired WAL has about two hundred bytes per backup. */
    private static final int MAX_BYTES = 16 << 20;

    private SmallDocuments() {}

    /** @param parse may throw {@link IllegalArgumentException}, which becomes {@link IntegrityFailed} */
    public static <T> Mono<T> read(SealedObjects objects, ObjectName name, Function<byte[], T> parse) {
        return objects.smallFile(name, MAX_BYTES, facts -> {}).map(content -> {
            try {
                return parse.apply(bytes(content));
            } catch (IllegalArgumentException e) {
                throw new IntegrityFailed(name + ": " + e.getMessage(), e);
            }
        });
    }

    /** Stores a record. Emits false if another object has its name. */
    public static Mono<Boolean> put(SealedObjects objects, ObjectName name, String kind, byte[] content, Instant now) {
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> Facts.of(kind, digest, now, "tidemark " + ProductVersion.text()),
                objects.compress(1));
        return objects.put(name, body)
                .map(receipt -> receipt instanceof PutReceipt.Stored || receipt instanceof PutReceipt.AlreadyStored);
    }

    private static byte[] bytes(ByteBuffer content) {
        byte[] bytes = new byte[content.remaining()];
        content.get(bytes);
        return bytes;
    }
}
