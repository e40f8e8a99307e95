/**
 * Reads and keeps the WAL that only the old cluster has, because it was never archived.
 * Start with {@link io.tidemark.pipeline.restore.unarchived.UnarchivedWal}, which a plan adds to the archive.
 * Flow: WalSource -> WalListing -> history.WalSurvey -> UnarchivedWal -> KeptWal.
 * Never loses WAL that only the old cluster has.
 */
@NullMarked
package io.tidemark.pipeline.restore.unarchived;

import org.jspecify.annotations.NullMarked;
