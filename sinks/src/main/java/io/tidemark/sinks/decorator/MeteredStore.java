package io.tidemark.sinks.decorator;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Counts the requests to a store in a {@link Meter}. Behind a {@link RetryingStore} it counts every attempt. */
public final class MeteredStore extends ForwardingStore {

    private final Meter meter;

    public MeteredStore(ObjectStore store, Meter meter) {
        super(store);
        this.meter = meter;
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return counted(StoreOperation.PUT, store().putIfAbsent(name, new CountedBody(body, meter)));
    }

    @Override
    public Mono<PutOutcome> putInPartsIfAbsent(ObjectName name, ObjectBody body) {
        return counted(StoreOperation.PUT, store().putInPartsIfAbsent(name, new CountedBody(body, meter)));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return got(store().get(name));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return got(store().get(name, range));
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return counted(StoreOperation.STAT, store().stat(name));
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return counted(StoreOperation.LIST, store().list(prefix));
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return counted(StoreOperation.LIST, store().list(prefix, after));
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return counted(StoreOperation.DELETE, store().delete(name));
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return counted(StoreOperation.DELETE, store().deleteAll(names));
    }

    @Override
    public Mono<Instant> lockedUntil(ObjectName name) {
        return counted(StoreOperation.STAT, store().lockedUntil(name));
    }

    @Override
    public Flux<Leftover> leftovers() {
        return counted(StoreOperation.LEFTOVERS, store().leftovers());
    }

    @Override
    public Flux<Leftover> leftovers(ObjectName name) {
        return counted(StoreOperation.LEFTOVERS, store().leftovers(name));
    }

    @Override
    public Mono<Void> discard(Leftover leftover) {
        return counted(StoreOperation.DISCARD, store().discard(leftover));
    }

    @Override
    public Mono<Void> retain(ObjectName name, Instant until) {
        return counted(StoreOperation.RETAIN, store().retain(name, until));
    }

    private Flux<ByteBuf> got(Flux<ByteBuf> bytes) {
        return counted(StoreOperation.GET, bytes)
                .doOnNext(buffer -> meter.moved(StoreOperation.GET, buffer.readableBytes()));
    }

    private <T> Mono<T> counted(StoreOperation operation, Mono<T> asked) {
        return asked.doOnSubscribe(subscription -> meter.begun(operation)).doOnError(error -> failed(operation, error));
    }

    private <T> Flux<T> counted(StoreOperation operation, Flux<T> asked) {
        return asked.doOnSubscribe(subscription -> meter.begun(operation)).doOnError(error -> failed(operation, error));
    }

    private void failed(StoreOperation operation, Throwable error) {
        if (!(error instanceof ObjectMissing)) {
            meter.failed(operation);
        }
    }

    private record CountedBody(ObjectBody body, Meter meter) implements ObjectBody {

        @Override
        public Flux<ByteBuf> bytes() {
            return body.bytes().doOnNext(buffer -> meter.moved(StoreOperation.PUT, buffer.readableBytes()));
        }

        @Override
        public OptionalLong sizeBytes() {
            return body.sizeBytes();
        }
    }
}
