/**
 * Writes a script that reverses one transaction or a period, or shows their history, from two scratch servers: one just after it, and one just before.
 * Start with {@link io.tidemark.pipeline.rescue.undo.Undo}; {@link io.tidemark.pipeline.rescue.undo.HistoryReading} is the dry run.
 * Flow: WAL -> LoggedTransaction, RowTrail (where each row went) -> RowDifference: RowVersions of both servers (which rows differ, and the proof) ->
 * RowPairs (which are chosen) -> UndoScript, which contains undo.sql and the functions beside it.
 * Never takes a value from the WAL, and never connects to production. Rows go to no disk unencrypted but into the script.
 * Source: PostgreSQL 17, storage/page/README and access/heap/README.tuplock.
 */
@NullMarked
package io.tidemark.pipeline.rescue.undo;

import org.jspecify.annotations.NullMarked;
