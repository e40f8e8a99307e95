/**
 * The records that rehearsals leave in a repository.
 * Start with {@link io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsals}, which reads the newest ones and removes old ones.
 * Never decides anything about backups or WAL: the records are for people, alerts and estimates.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.rehearsal;

import org.jspecify.annotations.NullMarked;
