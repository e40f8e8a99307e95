/**
 * Reads and writes the descriptions of a backup: its manifest, the layouts of its files, and the indexes of its packs.
 * Start with {@link ManifestLine}, which lists all lines of a manifest; {@link ManifestReader} reads them as a stream.
 * Flow: {@code StoredFile} -> layout reference -> {@link Layout} -> {@link ChunkReference} -> a range of a pack.
 * Never opens or stores an object: {@code SealedObjects} does that.
 * Source: docs/FORMAT.md and docs/internals/manifest.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.manifest;

import org.jspecify.annotations.NullMarked;
