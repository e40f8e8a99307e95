/**
 * The one answer to "which WAL exists, and which commits it has". Start with {@link io.tidemark.pipeline.repository.catalog.view.WalView}, which
 * knows all WAL of a system with its gaps, breaks and branches. {@link io.tidemark.pipeline.repository.catalog.view.WalEnds} and
 * {@link io.tidemark.pipeline.repository.catalog.view.CommitsAfter} answer from short listings. {@code ReadableWal} has the rules by which archived
 * segments, streamed pieces and {@code .partial} files add up.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.view;

import org.jspecify.annotations.NullMarked;
