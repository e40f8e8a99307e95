/**
 * Decides which backups and which WAL a cluster's policy keeps, {@code cluster.<name>.retention}. It does no I/O.
 * Start with {@link io.tidemark.pipeline.maintenance.retention.RetentionPolicy}, which returns a {@link
 * io.tidemark.pipeline.maintenance.retention.RetentionDecision}.
 * Flow: complete backups, timelines, the time -> rules by number, by calendar and by time, the recovery window -> reasons for each backup,
 * parts of WAL -> RetentionProof adds what a restore would miss.
 * Never removes anything itself, and always keeps the newest backup, whatever the clocks say.
 * Source: docs/operate/schedules.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.retention;

import org.jspecify.annotations.NullMarked;
