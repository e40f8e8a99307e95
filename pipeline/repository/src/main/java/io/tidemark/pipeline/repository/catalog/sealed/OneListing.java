package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A store for one short look at a repository. After a prefix has been listed completely, that listing answers all questions about the names
 * below it, until something is written or deleted here. Do not use it to decide about a deletion, or to look for what another process has just done.
 */
public final class OneListing extends ForwardingStore {
    /** A longer listing is not kept, and each question goes to the store. */
    static final int MOST_OBJECTS = 10_000;

    private final String prefix;
    private volatile @Nullable NavigableMap<String, StoredObject> listed;
    private volatile boolean isChanged;

    OneListing(ObjectStore store, String prefix) {
        super(store);
        this.prefix = prefix;
    }

    public static SealedObjects of(SealedObjects objects, String prefix) {
        return objects.storedThrough(new OneListing(objects.store(), prefix));
    }

    private @Nullable NavigableMap<String, StoredObject> listingWith(String name) {
        return isChanged || !name.startsWith(prefix) ? null : listed;
    }

    @Override
    public Flux<StoredObject> list(String part) {
        return Flux.defer(() -> {
            NavigableMap<String, StoredObject> known = listingWith(part);
            if (known != null) {
                return Flux.fromIterable(
                        known.subMap(part, part + Character.MAX_VALUE).values());
            }
            return part.equals(prefix) ? listAndKeep() : super.list(part);
        });
    }

    private Flux<StoredObject> listAndKeep() {
        NavigableMap<String, StoredObject> all = new TreeMap<>();
        return super.list(prefix)
                .doOnNext(object -> {
                    if (all.size() <= MOST_OBJECTS) {
                        all.put(object.name().value(), object);
                    }
                })
                .doOnComplete(() -> listed = all.size() <= MOST_OBJECTS ? all : null);
    }

    /** Only the store says that an object is missing. */
    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return Mono.fromSupplier(() -> listingWith(name.value()))
                .mapNotNull(known -> known.get(name.value()))
                .switchIfEmpty(Mono.defer(() -> super.stat(name)));
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return changing(super.putIfAbsent(name, body));
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return changing(super.putInPartsIfAbsent(name, body));
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return changing(super.delete(name));
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return changing(super.deleteAll(names));
    }

    private <T> Mono<T> changing(Mono<T> request) {
        return request.doFirst(() -> isChanged = true);
    }
}
