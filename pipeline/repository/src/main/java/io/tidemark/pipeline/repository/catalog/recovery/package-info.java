/**
 * Says what can be restored of one system. Every command that shows or needs a recovery window asks here.
 * Start with {@link io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel}, which does no I/O.
 * Flow: Inventory -> WalView -> RecoveryModel -> RecoveryWindow and TimelinesInUse.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.recovery;

import org.jspecify.annotations.NullMarked;
