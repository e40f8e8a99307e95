/**
 * Shows the records of one WAL segment, for {@code wal inspect}.
 * Start with {@link io.tidemark.pipeline.search.wal.LogSegment}, which gets a segment from a repository or a file.
 * Flow: LogSegment -> its records -> RecordFilter -> one line for each record, or RecordStatistics. Only reads. A segment that is stored
 * under pg_tde's encryption is reported, not decrypted. docs/recover/wal.md describes the command.
 */
@NullMarked
package io.tidemark.pipeline.search.wal;

import org.jspecify.annotations.NullMarked;
