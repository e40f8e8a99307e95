package io.tidemark.pipeline.maintenance.copy;

import io.tidemark.sinks.FirstFailure;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoredObject;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * Finds the objects that one store has and the other lacks, or has with another length. It merges the two sorted listings, so
 * its memory does not grow with the number of objects.
 */
public final class Missing {
    private static final int PREFETCH = 256;

    private Missing() {}

    /** Returns the missing objects, sorted by name. Listings are read only as far as objects are requested. */
    public static Flux<StoredObject> of(ObjectStore from, ObjectStore to, String prefix) {
        return of(from, to, prefix, Instant.MAX);
    }

    /** Does the same, and adds all objects that were stored after a time. */
    public static Flux<StoredObject> of(ObjectStore from, ObjectStore to, String prefix, Instant since) {
        return Flux.mergeComparing(
                        PREFETCH,
                        Comparator.comparing(Seen::name),
                        from.list(prefix).map(object -> new Seen(object, Side.FROM)),
                        to.list(prefix).map(object -> new Seen(object, Side.TO)))
                .onErrorMap(FirstFailure::of)
                .bufferUntilChanged(Seen::name)
                .mapNotNull(same -> lacking(same, since));
    }

    private static @Nullable StoredObject lacking(List<Seen> same, Instant since) {
        boolean isThere = same.size() > 1
                && same.get(0).object().sizeBytes() == same.get(1).object().sizeBytes();
        return same.stream()
                .filter(seen -> seen.side() == Side.FROM)
                .map(Seen::object)
                .filter(object -> !isThere || object.modified().isAfter(since))
                .findFirst()
                .orElse(null);
    }

    private enum Side {
        FROM,
        TO
    }

    private record Seen(StoredObject object, Side side) {
        ObjectName name() {
            return object.name();
        }
    }
}
