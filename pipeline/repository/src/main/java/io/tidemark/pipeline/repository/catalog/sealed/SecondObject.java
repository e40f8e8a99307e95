package io.tidemark.pipeline.repository.catalog.sealed;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds the second object of a file whose own object is corrupt. It lies beside that object, under {@code <name>.again.<digest>}.
 * archive-push and {@code verify --repair} store such objects, because nothing is ever overwritten. Safe for use by several threads.
 */
public final class SecondObject {
    /** The largest number of second objects that are written or tried for one file. Normally there is one. */
    static final int MOST = 16;

    private final ObjectStore store;
    private final SealedReading reading;
    private final Map<ObjectName, ObjectName> found = new ConcurrentHashMap<>();

    SecondObject(ObjectStore store, SealedReading reading) {
        this.store = store;
        this.reading = reading;
    }

    /**
     * Reads a file of WAL, or its second object if somebody has deleted the corrupt one.
     *
     * @param read fails with {@link ObjectMissing} in that case
     */
    public static <T> Mono<T> readWithFallback(
            SealedObjects objects, ObjectName name, Function<ObjectName, Mono<T>> read) {
        return read.apply(name)
                .onErrorResume(
                        ObjectMissing.class,
                        why -> objects.seconds().find(name, why).flatMap(read));
    }

    /** Returns the object to try first. A restore reads thousands of ranges of a pack, and must not search for each of them. */
    ObjectName known(ObjectName name) {
        return found.getOrDefault(name, name);
    }

    /** Emits the second object. Fails with {@code why} if there is none, and with {@link IntegrityFailed} if there are several contents. */
    public Mono<ObjectName> find(ObjectName name, Throwable why) {
        return store.list(ObjectNames.againPrefix(name))
                .map(StoredObject::name)
                .onErrorComplete(AccessRefused.class)
                .collectList()
                .flatMap(names -> names.size() == 1 ? Mono.just(names.get(0)) : sound(name, names))
                .switchIfEmpty(Mono.error(why))
                .doOnNext(second -> {
                    if (ObjectNames.parse(name).orElse(null) instanceof CatalogName.Pack) {
                        found.put(name, second);
                    }
                });
    }

    private Mono<ObjectName> sound(ObjectName name, List<ObjectName> names) {
        return Flux.fromIterable(names)
                .transform(inTurn(
                        second -> reading.verified(second)
                                .map(facts -> Map.entry(facts.sha256(), second))
                                .onErrorComplete(Unreadable::isDamagedOrMissing),
                        1))
                .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                .flatMap(contents -> contents.size() > 1
                        ? Mono.error(new IntegrityFailed(name + " is stored " + contents.size() + " times, as "
                                + new TreeSet<>(contents.values().stream()
                                        .map(ObjectName::value)
                                        .toList())))
                        : Mono.justOrEmpty(contents.values().stream().findFirst()));
    }
}
