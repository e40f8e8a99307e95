/**
 * Lists the pieces of streamed WAL. This package reads none of them, and needs no key.
 * Start with {@link io.tidemark.pipeline.repository.catalog.pieces.PieceNames}.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.pieces;

import org.jspecify.annotations.NullMarked;
