/**
 * Conflicting WAL, and the decisions about it, as values. This package does no I/O.
 * Start with {@link io.tidemark.pipeline.repository.catalog.branch.Conflict}.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.branch;

import org.jspecify.annotations.NullMarked;
