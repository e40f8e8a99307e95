package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.RelationCipher;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Lends ciphers with the same key, each to one thread at a time. Keeps as many as there are threads, so that the key is
 * prepared only once for each.
 */
final class CipherPool<C> {
    private final Supplier<C> maker;
    private final Consumer<C> wiping;
    private final Queue<C> idle = new ConcurrentLinkedQueue<>();

    CipherPool(Supplier<C> maker, Consumer<C> wiping) {
        this.maker = maker;
        this.wiping = wiping;
    }

    /** @param key lent until the pool is closed */
    static CipherPool<RelationCipher> of(InternalKey key) {
        return new CipherPool<>(() -> new RelationCipher(key), RelationCipher::close);
    }

    void with(Consumer<C> work) {
        var unused = get(cipher -> {
            work.accept(cipher);
            return cipher;
        });
    }

    <T> T get(Function<C, T> work) {
        C pooled = idle.poll();
        C cipher = pooled == null ? maker.get() : pooled;
        try {
            return work.apply(cipher);
        } finally {
            idle.add(cipher);
        }
    }

    /** Wipes the ciphers that are not in use. */
    void close() {
        for (C cipher = idle.poll(); cipher != null; cipher = idle.poll()) {
            wiping.accept(cipher);
        }
    }
}
