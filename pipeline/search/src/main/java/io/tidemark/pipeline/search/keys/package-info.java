/**
 * Finds out which of pg_tde's principal keys a repository's backups and WAL need, and what could not be read any more without one of them.
 * Start with {@link io.tidemark.pipeline.search.keys.KeyAudit}; {@link io.tidemark.pipeline.search.keys.DestroyedKeyEffects} has the consequences
 * for one key.
 * Flow: captures -> manifests, WAL by names and facts, unfinished WAL by its records -> AuditedSystem -> DestroyedKeyEffects.
 * Never asks a key server, and changes nothing.
 * Source: docs/FORMAT.md; docs/internals/pg_tde-files.md.
 */
@NullMarked
package io.tidemark.pipeline.search.keys;

import org.jspecify.annotations.NullMarked;
