/**
 * Says which backups and WAL must stay, and which may be deleted: running backups, tombstones, and ranges of expired WAL.
 * Start with {@link RemovalMarks}, which says how far the removal of each backup is, and {@link ExpiredWal}.
 * Flow: {@link Tombstone} (a backup is marked) -> {@link RemovalDecision} (it is removed, or stays) -> its packs are deleted.
 * Never decides what expires, and deletes nothing: {@code maintenance.expire} does that.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.expiry;

import org.jspecify.annotations.NullMarked;
