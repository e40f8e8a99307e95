/**
 * Reads the WAL that a recovery will replay, to know before the restore whether it reaches its target.
 * Start with {@link io.tidemark.pipeline.restore.log.ReplayedLog}, which reads the records, and {@link
 * io.tidemark.pipeline.restore.log.TargetSearch}, which finds the target among them.
 * Flow: WAL of the plan -> ReplayedLog -> where the target lies, the last transaction, the settings that the replay needs.
 * Source: PostgreSQL 17, documentation, "Recovery Target".
 */
@NullMarked
package io.tidemark.pipeline.restore.log;

import org.jspecify.annotations.NullMarked;
