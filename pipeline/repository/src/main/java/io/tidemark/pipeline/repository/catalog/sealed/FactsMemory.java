package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Remembers the facts of objects, as JSON, for a command that asks for them several times. An entry counts only for an object that the store
 * has shown with the same length and time. Failures are not remembered. Can be used by any thread.
 */
final class FactsMemory {
    static final FactsMemory NONE = new FactsMemory(0);

    private final Map<Version, String> known = new HashMap<>();
    private int room;

    /** Some stores give the time in whole seconds for one object, and more exactly in a listing. */
    private record Version(ObjectName name, long sizeBytes, long second) {}

    /** @param characters how much is remembered. Later facts are not, because readers go through the WAL in the same order each time */
    FactsMemory(int characters) {
        this.room = characters;
    }

    /** @param reading asks the store */
    Mono<String> of(StoredObject object, Mono<String> reading) {
        if (this == NONE) {
            return reading;
        }
        Version version =
                new Version(object.name(), object.sizeBytes(), object.modified().getEpochSecond());
        return Mono.fromSupplier(() -> recall(version))
                .switchIfEmpty(reading.doOnNext(json -> remember(version, json)));
    }

    private synchronized @Nullable String recall(Version version) {
        return known.get(version);
    }

    private synchronized void remember(Version version, String json) {
        if (json.length() <= room && known.putIfAbsent(version, json) == null) {
            room -= json.length();
        }
    }
}
