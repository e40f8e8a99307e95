/**
 * Reads WAL segments and history files from a repository, in each form in which it can hold them: archived, still encrypted by pg_tde,
 * or streamed.
 * Start with {@link io.tidemark.pipeline.repository.catalog.segments.StoredSegments}; {@code WalFileReader} has the order of the forms.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.segments;

import org.jspecify.annotations.NullMarked;
