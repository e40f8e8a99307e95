/**
 * Says which backups and which WAL a wanted recovery window needs. It does no I/O.
 * Start with {@link io.tidemark.pipeline.repository.catalog.needs.WindowNeeds}.
 * Flow: DatedBackup and KnownTimeline -> WindowNeeds -> WalStretch.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.needs;

import org.jspecify.annotations.NullMarked;
