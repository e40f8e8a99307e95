package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import reactor.core.publisher.Mono;

/**
 * Stores generations in a repository. If the store says that the name exists already, or does not answer, the object is read
 * back: equal bytes mean that it is the same generation.
 */
public final class GenerationStore {
    private GenerationStore() {}

    /** The result of a put. */
    public enum Outcome {
        /** The object is stored durably, by this process or by another one. */
        STORED,
        /** The object existed before, with the same bytes. */
        PRESENT,
        /** The name exists with other bytes. */
        TAKEN
    }

    /**
     * Returns the bytes of a generation without checking them. Fails as the store fails, or with {@code IntegrityFailed} if the
     * object is too large.
     */
    public static Mono<byte[]> bytes(ObjectStore store, int number) {
        return SmallObject.read(store, ObjectNames.generation(number), GenerationReader.MAX_BYTES)
                .map(GenerationStore::array);
    }

    /** Returns whether certainly no object has this number. If the store does not answer, the result is false. */
    static Mono<Boolean> isFree(ObjectStore store, int number) {
        return store.get(ObjectNames.generation(number))
                .map(given -> {
                    given.release();
                    return false;
                })
                .next()
                .defaultIfEmpty(false)
                .onErrorResume(StoreException.class, why -> Mono.just(why instanceof ObjectMissing));
    }

    /**
     * Stores the generation unless its name exists. If the answer to the put is lost, it is repeated, and fails only if that
     * fails too.
     */
    public static Mono<Outcome> put(ObjectStore store, int number, byte[] bytes) {
        return put(store, ObjectNames.generation(number), bytes, GenerationReader.MAX_BYTES);
    }

    /** Stores another small object in the same way, such as the repository's marker. */
    public static Mono<Outcome> put(ObjectStore store, ObjectName name, byte[] bytes, int maxBytes) {
        ByteBuffer ours = ByteBuffer.wrap(bytes);
        return store.putIfAbsent(name, ObjectBody.of(bytes))
                .flatMap(outcome -> outcome == PutOutcome.CREATED
                        ? Mono.just(Outcome.STORED)
                        : same(store, name, ours, maxBytes, Outcome.PRESENT))
                // Without an answer only the store knows the result. If it does not have the object, the first error is
                // reported.
                .onErrorResume(
                        StoreException.class,
                        lost -> lost.isTransient()
                                ? confirmed(store, name, bytes, maxBytes).onErrorMap(alsoFailed -> lost)
                                : Mono.error(lost));
    }

    // This is a second put and not a read, because it also makes an object durable that was stored by another process
    // or by the attempt without an answer.
    private static Mono<Outcome> confirmed(ObjectStore store, ObjectName name, byte[] bytes, int maxBytes) {
        return store.putIfAbsent(name, ObjectBody.of(bytes))
                .flatMap(outcome -> outcome == PutOutcome.CREATED
                        ? Mono.just(Outcome.STORED)
                        : same(store, name, ByteBuffer.wrap(bytes), maxBytes, Outcome.STORED));
    }

    private static Mono<Outcome> same(
            ObjectStore store, ObjectName name, ByteBuffer ours, int maxBytes, Outcome whereSame) {
        return SmallObject.read(store, name, maxBytes)
                .map(theirs -> theirs.equals(ours) ? whereSame : Outcome.TAKEN)
                // The object is longer than ours can be.
                .onErrorResume(IntegrityFailed.class, tooLong -> Mono.just(Outcome.TAKEN));
    }

    static byte[] array(ByteBuffer text) {
        byte[] bytes = new byte[text.remaining()];
        text.duplicate().get(bytes);
        return bytes;
    }
}
