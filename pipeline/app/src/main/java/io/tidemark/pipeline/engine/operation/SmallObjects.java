package io.tidemark.pipeline.engine.operation;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.catalog.layout.CatalogName;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The store of one backup, which reads its parent's manifest and small packs several times, whole and in ranges. This downloads each of
 * them once. They are never replaced, and stay encrypted here. Listings, which decide what exists, always go to the store.
 */
final class SmallObjects extends ForwardingStore {
    private static final long MOST_EACH = 4 << 20;
    private static final long MOST_TOGETHER = 8 << 20;
    private static final Set<CatalogName.Kind> KINDS = Set.of(CatalogName.Kind.MANIFEST, CatalogName.Kind.PACK);

    private final Map<ObjectName, StoredObject> listed = new HashMap<>();
    private final Map<ObjectName, Mono<byte[]>> contents = new HashMap<>();
    private long room = MOST_TOGETHER;

    SmallObjects(ObjectStore store) {
        super(store);
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return super.list(prefix).doOnNext(this::note);
    }

    private synchronized void note(StoredObject object) {
        if (object.sizeBytes() <= MOST_EACH
                && ObjectNames.parse(object.name())
                        .filter(name -> KINDS.contains(name.kind()))
                        .isPresent()) {
            listed.put(object.name(), object);
        }
    }

    /** Empty for an object that is not kept. A failure is not kept either. */
    private synchronized Mono<byte[]> content(ObjectName name) {
        StoredObject object = listed.get(name);
        if (object != null && object.sizeBytes() <= room && !contents.containsKey(name)) {
            room -= object.sizeBytes();
            contents.put(name, Buffers.bytes(super.get(name)).cacheInvalidateIf(any -> false));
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
                .filter(all -> range.end() <= all.length)
                .map(all -> Buffers.of(Arrays.copyOfRange(all, (int) range.offset(), (int) range.end())))
                .defaultIfEmpty(super.get(name, range))
                .flatMapMany(bytes -> bytes);
    }
}
