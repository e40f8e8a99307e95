/**
 * Defines {@link io.tidemark.pipeline.backup.piece.Piece}, the unit in which files go from the code that reads them to the code that
 * packs them, and what both note about a file meanwhile.
 * Flow: SourceEntry -> FileCut -> Piece, in a ChunkSlot -> FileProgress -> Evidence, which FinalCheck compares with the source.
 */
@NullMarked
package io.tidemark.pipeline.backup.piece;

import org.jspecify.annotations.NullMarked;
