/**
 * Turns pieces of files into packs, the objects that hold a backup's data, and writes the manifest.
 * Start with {@link io.tidemark.pipeline.backup.pack.Packing}. A {@code Piece} passes through {@code EncryptionDetector} (how is the file
 * encrypted?), {@code ChunkWork} (decrypt, check, compress) and {@code Packing} (append to a pack, add a line to the manifest). At the end
 * {@code ManifestBuilder} writes the sorted lines, while {@code FinalCheck} compares them with their source.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.backup.pack;

import org.jspecify.annotations.NullMarked;
