/**
 * Describes a segment of the log in a few lines: when transactions ended, its restore points, and what was dropped.
 * Start with {@link io.tidemark.pipeline.postgres.wal.log.LogFacts}; {@link io.tidemark.pipeline.postgres.wal.log.LogInspector} collects them.
 * Flow: WalRecord -> LogInspector -> LogFacts; catalog.log stores them and searches in them.
 * {@link io.tidemark.pipeline.postgres.wal.log.TransactionEnd} follows one transaction through records.
 * Never uses anything but the bytes of WAL.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.postgres.wal.log;

import org.jspecify.annotations.NullMarked;
