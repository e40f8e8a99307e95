/**
 * Copies objects from one repository of a cluster to another one. Each object is opened and checked on the way, and stored without a new
 * encryption.
 * Start with {@link io.tidemark.pipeline.maintenance.copy.Copy}. Its order guarantees that every object in the target finds there what it
 * refers to.
 * Flow: two sorted listings -> Missing -> SealedCopy -> CopyReport.
 * Never reads pg_wal, never overwrites an object, and never copies the intents of running backups.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.copy;

import org.jspecify.annotations.NullMarked;
