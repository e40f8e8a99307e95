/**
 * Makes sure that the repositories have the WAL without which a backup cannot be restored.
 *
 * <p>{@link io.tidemark.pipeline.backup.wal.WalArrival} waits until the server has archived it. {@code WalOwnership} checks that it comes
 * from the server that was backed up. Segments are archived by the
 * server, never by this package; only {@code HistoryFiles} stores the history files of timelines.
 */
@NullMarked
package io.tidemark.pipeline.backup.wal;

import org.jspecify.annotations.NullMarked;
