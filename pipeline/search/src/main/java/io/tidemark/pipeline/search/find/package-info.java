/**
 * Finds events in the archived WAL to which a restore can go: commits, restore points, transactions, dropped tables.
 * Start with {@link io.tidemark.pipeline.search.find.LogSearch}. It returns {@link io.tidemark.pipeline.search.find.LogEvent}s.
 * Flow: timelines -> the paths through them -> segments that may have the answer -> their facts or, where these do not suffice, their
 * records. Only reads, and only through {@link io.tidemark.pipeline.repository.catalog.log.ArchivedLog}. docs/recover/wal.md describes the commands.
 */
@NullMarked
package io.tidemark.pipeline.search.find;

import org.jspecify.annotations.NullMarked;
