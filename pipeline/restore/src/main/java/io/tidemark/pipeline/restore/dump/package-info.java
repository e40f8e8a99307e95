/**
 * Writes a whole database of a scratch server for pg_restore.
 * Start with {@link io.tidemark.pipeline.restore.dump.DatabaseExport}.
 * Flow: DatabaseDefinition and KeyStatements say what pg_restore does not bring back -> pg_dump writes a file or a stream.
 * Never connects to production: a person runs the commands.
 * Source: docs/recover/database.md.
 */
@NullMarked
package io.tidemark.pipeline.restore.dump;

import org.jspecify.annotations.NullMarked;
