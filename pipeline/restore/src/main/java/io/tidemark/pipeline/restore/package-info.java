/**
 * Restores a cluster: first makes a plan, then a data directory in which PostgreSQL starts and recovers to the target.
 * Start with {@link Restore}. It takes a {@code RestoreOrder}, and returns a plan with each {@code Objection} to it. {@code OtherRepositories} is for a
 * disaster recovery, and {@code Refresh} for a copy that becomes another cluster.
 * Flow: Restore.plan -> Planner -> RestorePlan -> Restore.run -> Execution.
 * Never writes before the plan is complete, never outside of the directories that the plan names, and never over existing files unless
 * {@code --delta} was given.
 * Source: docs/recover/restore.md and docs/FORMAT.md; PostgreSQL 17, documentation, "Recovering Using a Continuous Archive Backup".
 */
@NullMarked
package io.tidemark.pipeline.restore;

import org.jspecify.annotations.NullMarked;
