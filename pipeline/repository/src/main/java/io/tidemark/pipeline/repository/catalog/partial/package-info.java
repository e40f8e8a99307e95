/**
 * Decides which {@code .partial} files count as the last WAL of a timeline, for the recovery model and for the plan of a restore.
 * {@link io.tidemark.pipeline.repository.catalog.partial.PartialWal} is the only class; {@code segments.PartialSegments} reads the files.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.partial;

import org.jspecify.annotations.NullMarked;
