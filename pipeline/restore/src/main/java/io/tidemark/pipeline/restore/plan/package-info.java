/**
 * Makes the plan of a restore. Reads the repository and looks at the directories on this host; writes nothing.
 * Start with {@link io.tidemark.pipeline.restore.plan.Planner}.
 * Flow: Draft -> ContentsReader -> DestinationSurvey -> RestorePlan -> PlanText, PlanReport (JSON).
 * Source: docs/recover/restore.md.
 */
@NullMarked
package io.tidemark.pipeline.restore.plan;

import org.jspecify.annotations.NullMarked;
