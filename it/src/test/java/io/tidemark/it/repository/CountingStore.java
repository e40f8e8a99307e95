package io.tidemark.it.repository;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.testing.MemoryStore;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Shows a directory together with generated objects, and counts requests as a bucket of S3 would get them. New objects stay in memory. A
 * promised object is made only when somebody reads it.
 */
final class CountingStore extends ForwardingStore {
    private static final int PAGE = 1000;

    /** So many promised objects stay in memory. Older ones are made again when somebody reads them. */
    private static final int MOST_KEPT = 1024;

    final MemoryStore made = new MemoryStore();
    final NavigableSet<String> promised = new ConcurrentSkipListSet<>();
    Consumer<ObjectName> maker = name -> {};

    /** The length that every promised object has when it is made. */
    volatile long promisedBytes;

    private final Deque<String> kept = new ArrayDeque<>();

    private final Map<String, Long> requests = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /** @param kinds the requests by operation and kind of object */
    record Cost(long requests, long bytes, Map<String, Long> kinds) {}

    CountingStore(ObjectStore directory) {
        super(directory);
    }

    /** Returns the names in the directory, without the generated objects. This is not counted. */
    Flux<ObjectName> archivedByServer(String prefix) {
        return store().list(prefix).map(StoredObject::name);
    }

    /** Returns the cost since the last call. */
    Cost taken() {
        Cost cost = new Cost(
                requests.values().stream().mapToLong(count -> count).sum(),
                bytes.getAndSet(0),
                new TreeMap<>(requests));
        requests.clear();
        return cost;
    }

    private void count(String operation, String name) {
        requests.merge(operation + " " + name.replaceAll("[^/]*[0-9][^/]*/?", ""), 1L, Long::sum);
    }

    private Mono<ObjectStore> holder(String operation, ObjectName name) {
        return Mono.fromRunnable(() -> {
                    count(operation, name.value());
                    if (promised.contains(name.value())
                            && made.stat(name).blockOptional().isEmpty()) {
                        maker.accept(name);
                        keep(name.value());
                    }
                })
                .subscribeOn(Schedulers.boundedElastic())
                .then(made.stat(name))
                .<ObjectStore>map(there -> made)
                .defaultIfEmpty(store());
    }

    private synchronized void keep(String name) {
        kept.add(name);
        if (kept.size() > MOST_KEPT) {
            made.uproot(kept.remove());
        }
    }

    /** A bucket sends ahead, so the whole object counts even if its reader stops early. */
    @Override
    public Flux<ByteBuf> get(ObjectName name) {
        return holder("get", name)
                .flatMapMany(store -> store.stat(name)
                        .doOnNext(object -> bytes.addAndGet(object.sizeBytes()))
                        .thenMany(store.get(name)));
    }

    @Override
    public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
        return holder("get", name)
                .doOnNext(store -> bytes.addAndGet(range.length()))
                .flatMapMany(store -> store.get(name, range));
    }

    @Override
    public Mono<StoredObject> stat(ObjectName name) {
        return holder("stat", name).flatMap(store -> store.stat(name));
    }

    @Override
    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
        return holder("put", name)
                .then(made.putIfAbsent(name, body))
                .doOnNext(outcome -> bytes.addAndGet(made.content(name.value()).length));
    }

    @Override
    public Flux<StoredObject> list(String prefix) {
        return list(prefix, "");
    }

    @Override
    public Flux<StoredObject> list(String prefix, String after) {
        Flux<StoredObject> generated = Flux.fromIterable(
                        after.compareTo(prefix) < 0 ? promised.tailSet(prefix, true) : promised.tailSet(after, false))
                .takeWhile(name -> name.startsWith(prefix))
                .map(name -> new StoredObject(ObjectName.of(name), promisedBytes, Instant.EPOCH));
        return store().list(prefix, after)
                .concatWith(made.list(prefix, after)
                        .filter(object -> !promised.contains(object.name().value())))
                .sort(Comparator.comparing(object -> object.name().value()))
                .mergeComparingWith(
                        generated, Comparator.comparing(object -> object.name().value()))
                .index((number, object) -> {
                    if (number > 0 && number % PAGE == 0) {
                        count("list", prefix);
                    }
                    return object;
                })
                .doOnSubscribe(any -> count("list", prefix));
    }

    @Override
    public Mono<Void> delete(ObjectName name) {
        return deleteAll(List.of(name));
    }

    @Override
    public int deletedAtOnce() {
        return PAGE;
    }

    @Override
    public Mono<Void> deleteAll(List<ObjectName> names) {
        return Mono.fromRunnable(() -> {
            count("delete", "");
            names.forEach(name -> {
                promised.remove(name.value());
                made.uproot(name.value());
            });
        });
    }
}
