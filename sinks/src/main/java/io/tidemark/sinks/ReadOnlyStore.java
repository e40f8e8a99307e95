package io.tidemark.sinks;

import java.time.Instant;
import java.util.List;
import reactor.core.publisher.Mono;

/** Refuses every call that would change the store, because this process may only read it. */
public final class ReadOnlyStore extends ForwardingStore {

    private final String why;

    /** @param why goes into the message, with a hint what to do */
    public ReadOnlyStore(ObjectStore store, String why) {
        super(store);
        this.why = why;
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return refused("put " + name);
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return refused("put " + name);
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return refused("delete " + name);
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return refused("delete " + names.size() + " objects");
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return refused("discard " + leftover.description());
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return refused("lock " + name);
    }

    private <T> Mono<T> refused(String attempt) {
        return Mono.error(() -> new StoreUnsuitable(attempt + " in " + location() + ": " + why, null));
    }
}
