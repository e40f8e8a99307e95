/**
 * Restores a cluster: first makes a plan, then a data directory in which PostgreSQL starts and recovers to the target.
 * Start with {@link Restore}, whose Javadoc lists the steps. {@link io.tidemark.pipeline.restore.request.RestoreRequest} is what the user asked for.
 * Flow: RestoreRequest -> Restore.plan -> RestorePlanner -> PlanCompletion -> RestorePlan -> Restore.run -> DirectoryRestorer ->
 * FileRestorer.
 * Never writes before the plan is complete, never outside of the directories that the plan names, and never over existing files unless
 * {@code --delta} was given.
 * Source: docs/recover/restore.md and docs/FORMAT.md; PostgreSQL 17, documentation, "Recovering Using a Continuous Archive Backup".
 */
@NullMarked
package io.tidemark.pipeline.restore.run;

import org.jspecify.annotations.NullMarked;
