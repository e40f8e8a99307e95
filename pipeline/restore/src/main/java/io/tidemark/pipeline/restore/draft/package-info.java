/**
 * Chooses the system, the timelines, the backup and the WAL that lead to a target. The result is a draft for each repository.
 * Start with {@link io.tidemark.pipeline.restore.draft.RecoveryPathSearch}.
 * Flow: SystemChoice -> ClusterReader -> RecoveryPathSearch -> Draft -> DraftComparison, which finds the draft that reaches furthest.
 * Never writes.
 * Source: docs/recover/restore.md.
 */
@NullMarked
package io.tidemark.pipeline.restore.draft;

import org.jspecify.annotations.NullMarked;
