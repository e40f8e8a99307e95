package io.tidemark.pipeline.maintenance.init;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RepositoryOrigin;
import io.tidemark.pipeline.maintenance.init.InitReport.Outcome;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectStore;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * What {@code init} finds in the cluster's root directory of one repository.
 *
 * @param marker null if there is none
 * @param claimed if there is no marker: the cluster's uuid according to a keyset generation; null if none can be read
 * @param contents which kinds of objects exist
 */
record InitRoot(
        InitTarget target,
        ObjectStore store,
        @Nullable RepositoryMarker marker,
        @Nullable String claimed,
        Contents contents) {
    // Stands in for the repository's id as long as there is no marker. It is never written.
    private static final String NO_ID = "0".repeat(32);

    /** Which kinds of objects exist. */
    enum Contents {
        NOTHING,
        KEYS_ONLY,
        OBJECTS
    }

    InitRoot lookAgain() {
        return look(target, store);
    }

    static InitRoot look(InitTarget target, ObjectStore store) {
        Mono<RepositoryMarker> marker = store.stat(ObjectNames.MARKER)
                .flatMap(there -> RepositoryAccess.marker(store))
                .switchIfEmpty(RepositoryOrigin.refuseUnfinished(store));
        var found = await(Mono.zip(marker.singleOptional(), claim(store).singleOptional(), contents(store)));
        return new InitRoot(
                target, store, found.getT1().orElse(null), found.getT2().orElse(null), found.getT3());
    }

    /** Returns whether there is a keyset to open. A marker requires one, and a generation without a marker may be one. */
    boolean hasKeyset() {
        return marker != null || claimed != null;
    }

    /**
     * Returns the marker, or a temporary one with the uuid that the generations claim. Opening the keyset proves whether the
     * claim is true.
     */
    RepositoryMarker assumedMarker() {
        if (marker != null) {
            return marker;
        }
        if (claimed != null) {
            return RepositoryMarker.of(claimed, NO_ID, Instant.EPOCH);
        }
        throw new StoreFailed("keyset generation 1 was stored in " + store.location() + " and is not there");
    }

    void requireEmpty() {
        if (contents != Contents.NOTHING) {
            throw new RefusedForSafety(
                    describe()
                            + " has objects and neither tidemark.json nor a keyset: a new keyset could never open them",
                    "name an empty or new directory, or put the missing files back");
        }
    }

    Outcome outcome(long copied) {
        if (marker != null) {
            return copied > 0 ? Outcome.COMPLETED : Outcome.PRESENT;
        }
        return contents == Contents.NOTHING ? Outcome.CREATED : Outcome.COMPLETED;
    }

    String describe() {
        return "repository \"" + target.name() + "\" (" + store.location() + ")";
    }

    private static Mono<String> claim(ObjectStore store) {
        return store.list(ObjectNames.KEYS)
                .mapNotNull(object -> ObjectNames.parse(object.name()).orElse(null))
                .ofType(CatalogName.KeysetGeneration.class)
                .take(16)
                .transform(inTurn(
                        name -> GenerationStore.bytes(store, name.number())
                                .map(Generation::parse)
                                .map(Generation::cluster)
                                // The generation is forged or damaged. If there is no other one, opening the keyset
                                // reports it.
                                .onErrorResume(RuntimeException.class, unreadable -> Mono.empty()),
                        1))
                .next();
    }

    private static Mono<Contents> contents(ObjectStore store) {
        return store.list("")
                .filter(object -> !object.name().value().startsWith(ObjectNames.KEYS)
                        && !object.name().equals(ObjectNames.MARKER))
                .next()
                .map(any -> Contents.OBJECTS)
                .switchIfEmpty(store.list("").next().map(any -> Contents.KEYS_ONLY))
                .defaultIfEmpty(Contents.NOTHING);
    }
}
