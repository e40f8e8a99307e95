/**
 * Completes the plan of a restore. Reads the repository and looks at the directories on this host; writes nothing.
 * Start with {@link io.tidemark.pipeline.restore.plan.PlanCompletion}, which decides about files, directories and settings.
 * Flow: Draft -> PlanCompletion -> RestorePlan -> PlanText, PlanReport (JSON).
 * Source: docs/recover/restore.md.
 */
@NullMarked
package io.tidemark.pipeline.restore.plan;

import org.jspecify.annotations.NullMarked;
