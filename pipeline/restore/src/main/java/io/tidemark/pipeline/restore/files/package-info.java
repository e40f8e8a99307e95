/**
 * Writes the files of a backup: reads their chunks from the repository and puts each file together.
 * Start with {@link io.tidemark.pipeline.restore.files.FileRestorer}; {@link io.tidemark.pipeline.restore.files.SafeDirectory} opens files
 * below a directory and follows no link.
 * Flow: a file's layout -> ChunkRun (neighbouring chunks) -> ChunkReader -> FileRestorer -> SafeDirectory.
 * Never writes outside of the directories that the plan names.
 */
@NullMarked
package io.tidemark.pipeline.restore.files;

import org.jspecify.annotations.NullMarked;
