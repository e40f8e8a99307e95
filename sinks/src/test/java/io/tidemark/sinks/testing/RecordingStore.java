package io.tidemark.sinks.testing;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Records the requests to another store when they are subscribed to: {@code GET name}, {@code GET name 40+100} for a range,
 * {@code PUT}, {@code HEAD}, {@code LIST prefix}. It also counts how many gets and puts run at once. Each answer waits for
 * {@code latency}, so a test decides when the store answers.
 */
public final class RecordingStore extends ForwardingStore {
    private final Mono<Void> latency;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<ByteRange> ranges = new CopyOnWriteArrayList<>();
    private final AtomicInteger underWay = new AtomicInteger();
    private final AtomicInteger mostAtOnce = new AtomicInteger();

    public RecordingStore(ObjectStore store) {
        this(store, Mono.empty());
    }

    /** @param latency subscribed to before each get and put is passed on */
    public RecordingStore(ObjectStore store, Mono<Void> latency) {
        super(store);
        this.latency = latency;
    }

    /** Returns the requests since the last call, in the order of subscription. */
    public List<String> taken() {
        List<String> taken = new ArrayList<>(requests);
        requests.clear();
        return taken;
    }

    /** Returns the ranges of all gets, in the order of subscription. */
    public List<ByteRange> ranges() {
        return List.copyOf(ranges);
    }

    /** Returns the greatest number of gets and puts that ran at once. */
    public int mostAtOnce() {
        return mostAtOnce.get();
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return Mono.defer(() -> {
            begin("PUT " + name);
            return latency.then(store().putIfAbsent(name, body)).doFinally(signal -> underWay.decrementAndGet());
        });
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return Flux.defer(() -> {
            begin("GET " + name);
            return latency.thenMany(store().get(name)).doFinally(signal -> underWay.decrementAndGet());
        });
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return Flux.defer(() -> {
            begin("GET " + name + " " + range.offset() + "+" + range.length());
            ranges.add(range);
            return latency.thenMany(store().get(name, range)).doFinally(signal -> underWay.decrementAndGet());
        });
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return Mono.defer(() -> {
            requests.add("HEAD " + name);
            return latency.then(store().stat(name));
        });
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return Flux.defer(() -> {
            requests.add("LIST " + prefix);
            return latency.thenMany(store().list(prefix));
        });
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        return Flux.defer(() -> {
            requests.add("LIST " + prefix + " after " + after);
            return latency.thenMany(store().list(prefix, after));
        });
    }

    private void begin(String request) {
        requests.add(request);
        mostAtOnce.accumulateAndGet(underWay.incrementAndGet(), Math::max);
    }
}
