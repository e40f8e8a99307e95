package io.tidemark.pipeline.search.names;

import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.search.names.TableNames.Id;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * What the system catalogs in one backup say about names, files and partitions.
 *
 * @param names of databases, schemas and relations. System catalogs are there only if a search needs their files
 */
record StoredCatalogs(List<StoredVersion<CatalogChange>> names, List<StoredVersion<Link>> links) {
    static final StoredCatalogs NONE = new StoredCatalogs(List.of(), List.of());

    /** A row of {@code pg_inherits}, with the OIDs of two relations. */
    record Link(RowPlace place, long child, long parent) {
        /** @param columns lent */
        static Optional<Link> of(RowPlace place, ByteBuffer columns) {
            ByteBuffer in = columns.slice().order(ByteOrder.LITTLE_ENDIAN);
            return in.limit() < 2 * Integer.BYTES
                    ? Optional.empty()
                    : Optional.of(new Link(
                            place,
                            Integer.toUnsignedLong(in.getInt(0)),
                            Integer.toUnsignedLong(in.getInt(Integer.BYTES))));
        }

        Link at(RowPlace other) {
            return new Link(other, child, parent);
        }

        Id childId() {
            return new Id(place.database(), child);
        }

        Id parentId() {
            return new Id(place.database(), parent);
        }
    }

    static StoredCatalogs of(List<StoredCatalogs> parts) {
        return new StoredCatalogs(
                parts.stream().flatMap(part -> part.names().stream()).toList(),
                parts.stream().flatMap(part -> part.links().stream()).toList());
    }
}
