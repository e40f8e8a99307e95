/**
 * Chooses the files that a scratch copy can do without, because only a few tables are read from it.
 * Start with {@link io.tidemark.pipeline.restore.holes.HoleSearch}; {@code Holes} is its result, and a part of the plan.
 * Flow: catalogs in the backup and their changes in the WAL -> Relations -> Holes -> a restore -> scratch.FileProof.
 * Never decides whether rows are right: the choice is a forecast, and only the recovered server's own catalogs prove it.
 * Source: docs/recover/extract.md; PostgreSQL 15 to 19, catalog/pg_depend.h.
 */
@NullMarked
package io.tidemark.pipeline.restore.holes;

import org.jspecify.annotations.NullMarked;
