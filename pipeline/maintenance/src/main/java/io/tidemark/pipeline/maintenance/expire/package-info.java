/**
 * Deletes the backups and the WAL that a cluster's retention policy does not keep, and nothing else.
 * Start with {@link io.tidemark.pipeline.maintenance.expire.Expiry}. {@link io.tidemark.pipeline.maintenance.expire.Holds} keeps a backup
 * on request, or brings one back.
 * Flow: catalog -> ExpiryPlan -> tombstones; after the grace time a final decision, then manifests, packs and WAL are deleted.
 * Never deletes anything in the run that marks it (unless the grace time is zero), nor if a manifest cannot be opened, nor if there is no
 * newer complete backup.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.expire;

import org.jspecify.annotations.NullMarked;
