package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.StoredObject;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;

/**
 * Lists the objects of one system for an {@link Inventory}, and limits the memory that their names take.
 *
 * @param where names the system or its repository in the error
 */
record BoundedListing(SealedObjects objects, String where) {
    /** The largest number of timelines or backups. No cluster has so many. */
    private static final int MOST_ENTRIES = 100_000;

    /** @param entries returns how many timelines or backups the caller keeps so far */
    void list(String prefix, IntSupplier entries, BiConsumer<CatalogName, StoredObject> add) {
        awaitDone(objects.list(prefix)
                .doOnNext(object -> ObjectNames.parse(object.name()).ifPresent(name -> {
                    requireFew(entries.getAsInt());
                    add.accept(name, object);
                })));
    }

    void requireFew(int entries) {
        if (entries > MOST_ENTRIES) {
            throw new IntegrityFailed(where + " has more than " + MOST_ENTRIES + " timelines or backups");
        }
    }
}
