package io.tidemark.pipeline.catalog.names;

import io.tidemark.pipeline.wal.heap.CatalogRow;
import io.tidemark.pipeline.wal.heap.HeapRow;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import java.util.Optional;

/** A version of a row in a file of a backup. */
public record StoredRow(CatalogRow content, HeapRow.State state, long madeBy) {

    /** Returns empty for a version that was never valid. */
    public static Optional<StoredRow> of(HeapRow row, NamingCatalog catalog, int postgresMajor) {
        if (row.state() == HeapRow.State.NEVER_VALID) {
            return Optional.empty();
        }
        return (catalog == NamingCatalog.RELATION
                        ? CatalogRow.ofRelation(row.columns(), postgresMajor)
                        : CatalogRow.ofOther(row.columns()))
                .map(content -> new StoredRow(content, row.state(), row.madeBy()));
    }

    /** Returns the newer version. Transaction IDs wrap around, so they are compared by their difference. */
    public StoredRow newer(StoredRow other) {
        if (state != other.state) {
            return state == HeapRow.State.VALID ? this : other;
        }
        return (int) (madeBy - other.madeBy) >= 0 ? this : other;
    }
}
