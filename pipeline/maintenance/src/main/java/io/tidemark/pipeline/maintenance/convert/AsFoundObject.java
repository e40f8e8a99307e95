package io.tidemark.pipeline.maintenance.convert;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.StoredObject;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * An object with a WAL segment that was stored "as found": still encrypted by pg_tde, because its key could not be reached when
 * it was archived.
 *
 * @param name of this object; it may be a copy that was stored beside the first one
 * @param stored the object as the store lists it
 * @param normal whether the repository also has the segment in its normal form, complete or partial
 */
public record AsFoundObject(CatalogName name, StoredObject stored, boolean normal) {

    /**
     * Returns all such objects of one system, sorted by name. This order lists the normal form of a segment before its forms as
     * found, and the search relies on it.
     */
    public static Flux<AsFoundObject> of(Repository repository, SystemIdentifier system) {
        return Flux.defer(() -> {
            Normal last = new Normal();
            return repository
                    .store()
                    .list(ObjectNames.walPrefix(system))
                    .mapNotNull(object -> ObjectNames.parse(object.name())
                            .map(name -> last.seen(name, object))
                            .orElse(null));
        });
    }

    public WalSegmentName segment() {
        return ((CatalogName.AsFound) name.original()).segment();
    }

    /** Remembers the last segment that has a normal form. For one thread only. */
    private static final class Normal {
        private @Nullable WalSegmentName last;

        @Nullable
        AsFoundObject seen(CatalogName name, StoredObject object) {
            CatalogName original = name.original();
            if (original instanceof CatalogName.Segment segment) {
                last = segment.segment();
            } else if (original instanceof CatalogName.Partial partial) {
                last = partial.segment();
            }
            return original instanceof CatalogName.AsFound asFound
                    ? new AsFoundObject(name, object, asFound.segment().equals(last))
                    : null;
        }
    }
}
