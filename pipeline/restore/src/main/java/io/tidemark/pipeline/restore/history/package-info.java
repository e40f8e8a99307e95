/**
 * Chooses the way from a backup to the target through the timelines that a repository has.
 * Start with {@link io.tidemark.pipeline.restore.history.Restorable}, which is the result of one listing.
 * Flow: Inventory -> Restorable -> Timelines -> TargetChoice (timeline and backup) -> ParallelTimelines (whether a person must choose).
 * Source: PostgreSQL 17, documentation, "Timelines".
 */
@NullMarked
package io.tidemark.pipeline.restore.history;

import org.jspecify.annotations.NullMarked;
