/**
 * Answers which WAL leads where: pure functions on runs of segments and timeline histories.
 * Start with {@link io.tidemark.pipeline.repository.catalog.timeline.Timelines}.
 * Flow: SegmentRuns and histories -> Timelines -> TimelinePath (the way to one timeline) -> WalReach (how far WAL goes, and what is missing).
 * Reads nothing: {@code catalog.holdings.Inventory} does that.
 * Source: PostgreSQL 17, documentation, "Timelines".
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.timeline;

import org.jspecify.annotations.NullMarked;
