/**
 * Commands for a cluster's keyset: show it, add a new key, change recipients, delete old generations, make a recovery key.
 * Start with {@link io.tidemark.pipeline.maintenance.keyset.KeysetRotation}; a {@link io.tidemark.pipeline.maintenance.keyset.KeyRoot} is
 * one repository.
 * Flow: repositories -> the current generation in each -> a put that decides, copies, deletions -> a report.
 * Never seals existing objects again, and never removes a key from a keyset.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.keyset;

import org.jspecify.annotations.NullMarked;
