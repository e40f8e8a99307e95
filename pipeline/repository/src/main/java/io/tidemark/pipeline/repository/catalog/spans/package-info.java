/**
 * Sets of WAL segments and of streamed WAL, by their names alone. This package does no I/O.
 * Start with {@link io.tidemark.pipeline.repository.catalog.spans.LogSpan}; {@code SegmentRuns} holds many of them.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.spans;

import org.jspecify.annotations.NullMarked;
