package io.tidemark.sinks;

import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Passes every call on to another store. Subclasses override the methods that they change. */
public abstract class ForwardingStore implements ObjectStore {

    private final ObjectStore store;

    protected ForwardingStore(ObjectStore store) {
        this.store = store;
    }

    protected final ObjectStore store() {
        return store;
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return store.putIfAbsent(name, body);
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return store.putInPartsIfAbsent(name, body);
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return store.get(name);
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return store.get(name, range);
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return store.stat(name);
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return store.list(prefix);
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return store.list(prefix, after);
    }

    @Override
    public boolean listsFromAnyName() {
        return store.listsFromAnyName();
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return store.delete(name);
    }

    @Override
    public int deletedAtOnce() {
        return store.deletedAtOnce();
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return store.deleteAll(names);
    }

    @Override
    public Mono<Instant> lockedUntil(ObjectName name) {
        return store.lockedUntil(name);
    }

    @Override
    public Flux<Leftover> leftovers() {
        return store.leftovers();
    }

    @Override
    public Flux<Leftover> leftovers(ObjectName name) {
        return store.leftovers(name);
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return store.discard(leftover);
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return store.retain(name, until);
    }

    @Override
    public Flux<LifecycleRule> lifecycle() {
        return store.lifecycle();
    }

    @Override
    public Mono<Map<ObjectName, List<String>>> earlierVersions(String prefix) {
        return store.earlierVersions(prefix);
    }

    @Override
    public Mono<LockRule> defaultLock(ObjectName sample) {
        return store.defaultLock(sample);
    }

    @Override
    public StoreCapabilities capabilities() {
        return store.capabilities();
    }

    @Override
    public String location() {
        return store.location();
    }

    @Override
    public Mono<DiskSpace> space() {
        return store.space();
    }
}
