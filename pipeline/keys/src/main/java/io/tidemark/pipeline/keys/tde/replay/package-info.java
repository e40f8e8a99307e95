/**
 * Finds out what a restored server needs to replay WAL: the principal keys that pg_tde will fetch, and the records that must be changed
 * first.
 * Start with {@link io.tidemark.pipeline.keys.tde.replay.KeysOfReplay}. A restore leaves ReplayRewrite and RestoredTablespaces for archive-get.
 * Flow: facts of WAL objects, or the segments themselves -> KeyChange -> the plan of a restore, the audit of keys.
 * Never changes WAL: {@code wal.SegmentRewriter} does that.
 * Source: docs/FORMAT.md; pg_tde 2.2.0, src/access/pg_tde_xlog.c.
 */
@NullMarked
package io.tidemark.pipeline.keys.tde.replay;

import org.jspecify.annotations.NullMarked;
