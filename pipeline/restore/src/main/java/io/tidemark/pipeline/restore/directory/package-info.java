/**
 * Looks at the directory that a restore writes into, and moves or keeps the files that are there.
 * Start with {@link io.tidemark.pipeline.restore.directory.TargetDirectory}.
 * Flow: TargetDirectory -> InterruptedRestore, or KeptFiles and RenamedCluster (restore --in-place) -> Moves.
 * Never deletes a file that it does not understand.
 */
@NullMarked
package io.tidemark.pipeline.restore.directory;

import org.jspecify.annotations.NullMarked;
