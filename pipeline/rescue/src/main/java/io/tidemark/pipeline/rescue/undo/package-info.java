/**
 * Writes a script that reverses one transaction or a period, from two scratch servers: one just after it, and one just before.
 * Start with {@link io.tidemark.pipeline.rescue.undo.Undo}.
 * Flow: WAL -> LoggedTransaction (which pages), RowTrail (where each row went) -> RowVersions of both servers (which rows) -> RowPairs,
 * LostObjects -> UndoScript, which contains undo.sql and the functions beside it.
 * Never decodes a row of the WAL, and never connects to production. Rows go to no disk but into the script.
 * Source: PostgreSQL 17, storage/page/README and access/heap/README.tuplock.
 */
@NullMarked
package io.tidemark.pipeline.rescue.undo;

import org.jspecify.annotations.NullMarked;
