/**
 * Says what can be restored of one system, from the WAL that {@code catalog.view} has added up.
 * Start with {@link io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel}, which does no I/O.
 * Flow: Inventory -> WalView -> RecoveryModel -> RecoveryWindow and TimelinesInUse.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.recovery;

import org.jspecify.annotations.NullMarked;
