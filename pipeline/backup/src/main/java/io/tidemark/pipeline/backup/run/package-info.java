/**
 * Stores the pieces of a cluster's files: announces the backup, chooses its parent, fills packs, and writes the manifest.
 * Start with {@link BackupRun#take}.
 * Flow: SourceEntry -> FileCut -> Piece -> EncryptionDetector -> ChunkWork (decrypt, check, compress) -> Packing -> Evidence, which FinalCheck
 * compares with the source.
 * {@code ParentSearch} chooses the earlier backup, {@code EarlierPages} knows its files, and {@code KnownFile} decides page by page what has changed.
 * Pages are only reused if their content is the same, or if the file system proves that a file was not touched.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.backup.run;

import org.jspecify.annotations.NullMarked;
