/**
 * Proves that restored production archives, or says that it does not.
 * Start with {@link io.tidemark.pipeline.server.archiving.ArchiveProof}.
 * Flow: the new timeline's history file -> its status in pg_wal -> each required repository.
 */
@NullMarked
package io.tidemark.pipeline.server.archiving;

import org.jspecify.annotations.NullMarked;
