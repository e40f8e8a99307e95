/**
 * Finds databases and relations that were dropped or truncated, by their names. It needs only the repository.
 * Start with {@link io.tidemark.pipeline.search.names.DropSearch}; {@link io.tidemark.pipeline.search.names.WantedName} is what a person
 * asks for.
 * Flow: system catalogs in the backup before -> names in the log since then -> CatalogVersions -> what a commit removed, or whose file it is.
 * Never guesses: an object whose name is not known is reported with its OID.
 * Source: docs/FORMAT.md; PostgreSQL 15 to 19, catalog/pg_class.h.
 */
@NullMarked
package io.tidemark.pipeline.search.names;

import org.jspecify.annotations.NullMarked;
