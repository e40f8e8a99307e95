package io.tidemark.pipeline.backup;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The store of one backup, which reads manifests, small packs, a history file and pg_tde's key files several times, whole and in ranges. This downloads each of
 * them once. They are never replaced, and stay encrypted here. Listings, which decide what exists, always go to the store.
 */
final class SmallObjectCache extends ForwardingStore {
    private static final int MOST_EACH = 4 << 20;
    private static final int MOST_TOGETHER = 8 << 20;
    private static final int MOST_NAMES = 10_000;

    /** The limit for an object that a put has found under its name, so that its size is not known. */
    private static final int MOST_UNLISTED = 512 << 10;

    /** The objects that may be kept, with the most bytes that each may have. Listings end with the newest ones. */
    private final Map<ObjectName, Integer> candidates = new LinkedHashMap<>();

    private final Map<ObjectName, Mono<ByteBuffer>> contents = new HashMap<>();
    private long room = MOST_TOGETHER;

    SmallObjectCache(ObjectStore store) {
        super(store);
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return super.list(prefix).doOnNext(object -> {
            if (object.sizeBytes() <= MOST_EACH
                    && is(object.name(), CatalogName.Kind.MANIFEST, CatalogName.Kind.PACK)) {
                note(object.name(), (int) object.sizeBytes());
            }
        });
    }

    /** After a put, the object is read again, because its caller compares what the store has now. */
    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        if (!is(
                name,
                CatalogName.Kind.MANIFEST,
                CatalogName.Kind.PACK,
                CatalogName.Kind.HISTORY,
                CatalogName.Kind.CAPTURE,
                CatalogName.Kind.CAPTURE_KEYS)) {
            return super.putIfAbsent(name, body);
        }
        AtomicLong sent = new AtomicLong();
        ObjectBody counted = ObjectBody.of(() ->
                body.bytes().doFirst(() -> sent.set(0)).doOnNext(buffer -> sent.addAndGet(buffer.readableBytes())));
        return super.putIfAbsent(name, counted).doFirst(() -> forget(name)).doOnNext(outcome -> {
            long mostBytes = outcome == PutOutcome.CREATED ? sent.get() : MOST_UNLISTED;
            if (mostBytes <= MOST_EACH) {
                note(name, (int) mostBytes);
            }
        });
    }

    private static boolean is(ObjectName name, CatalogName.Kind... kinds) {
        return ObjectNames.parse(name)
                .filter(one -> List.of(kinds).contains(one.kind()))
                .isPresent();
    }

    private synchronized void note(ObjectName name, int mostBytes) {
        candidates.put(name, mostBytes);
        if (candidates.size() > MOST_NAMES) {
            candidates.remove(candidates.keySet().iterator().next());
        }
    }

    private synchronized void forget(ObjectName name) {
        candidates.remove(name);
        contents.remove(name);
    }

    /** Empty for an object that is not kept. A failure of the store is not kept either. */
    private synchronized Mono<ByteBuffer> content(ObjectName name) {
        Integer mostBytes = candidates.get(name);
        if (mostBytes != null && mostBytes <= room && !contents.containsKey(name)) {
            room -= mostBytes;
            contents.put(
                    name,
                    SmallObject.read(store(), name, mostBytes)
                            .map(Optional::of)
                            .onErrorReturn(IntegrityFailed.class, Optional.empty())
                            .cacheInvalidateIf(any -> false)
                            .flatMap(Mono::justOrEmpty));
        }
        return contents.getOrDefault(name, Mono.empty());
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return Mono.defer(() -> content(name))
                .map(Buffers::of)
                .defaultIfEmpty(super.get(name))
                .flatMapMany(bytes -> bytes);
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return Mono.defer(() -> content(name))
                .filter(all -> range.end() <= all.limit())
                .map(all -> Buffers.of(all.slice((int) range.offset(), (int) (range.end() - range.offset()))))
                .defaultIfEmpty(super.get(name, range))
                .flatMapMany(bytes -> bytes);
    }
}
