/**
 * Removes what interrupted runs have left in a repository.
 * Start with {@link io.tidemark.pipeline.maintenance.repair.Repair}; {@link io.tidemark.pipeline.maintenance.repair.ConvertedWal} removes
 * the second form of converted WAL.
 * Flow: leftovers and unfinished backups -> decision -> RepairReport.
 * Never deletes keys or the normal form of WAL, nor anything of a backup before a manifest says that it was given up.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.repair;

import org.jspecify.annotations.NullMarked;
