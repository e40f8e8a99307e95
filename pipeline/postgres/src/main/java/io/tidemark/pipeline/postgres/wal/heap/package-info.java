/**
 * Reads the rows of system catalogs that contain the names of relations, schemas and databases, from pages of tables and from the log.
 * Start with {@link io.tidemark.pipeline.postgres.wal.heap.CatalogChanges} for the log, and {@link io.tidemark.pipeline.postgres.wal.heap.HeapPage} for
 * files.
 * Flow: WalRecord -> the row in the record or in a page image -> CatalogRow. If the record contains only a part of the row, index entries
 * complete it.
 * Never guesses: damaged or unknown data is left out.
 * Source: PostgreSQL 15 to 19, access/heapam_xlog.h, access/nbtxlog.h, storage/bufpage.h, catalog/pg_class.h.
 */
@NullMarked
package io.tidemark.pipeline.postgres.wal.heap;

import org.jspecify.annotations.NullMarked;
