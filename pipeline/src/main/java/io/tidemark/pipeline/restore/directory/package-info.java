/**
 * Decides what happens to the files that lie in the target directory: those of an interrupted restore, or of a cluster.
 * Start with {@link io.tidemark.pipeline.restore.directory.ReplacedCluster}, which holds all that a plan has decided.
 * Flow of the WAL: WalSource -> WalListing -> WalSurvey -> UnarchivedWal, which the plan adds to the archive -> OldWalCheck -> KeptWal.
 * Flow of the rest: TargetDirectory, OldDirectory -> KeptFiles -> StoppedCluster (restore --delta) or RenamedCluster (--in-place).
 * Never loses WAL that only the old cluster has, and keeps what it does not understand.
 */
@NullMarked
package io.tidemark.pipeline.restore.directory;

import org.jspecify.annotations.NullMarked;
