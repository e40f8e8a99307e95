/**
 * Writes a whole database of a scratch server for pg_restore, or some of its schemas.
 * Start with {@link io.tidemark.pipeline.rescue.dump.DatabaseExport} or {@link io.tidemark.pipeline.rescue.dump.SchemaExport}.
 * Flow: DatabaseDefinition, KeyStatements and EncryptedLoad say what pg_restore does not do -> pg_dump writes a file or a stream.
 * For schemas, SchemaContent says what they hold, and OuterParents separates their partitions from tables of other schemas.
 * Never connects to production: a person runs the commands.
 * Source: docs/recover/database.md, docs/recover/schema.md.
 */
@NullMarked
package io.tidemark.pipeline.rescue.dump;

import org.jspecify.annotations.NullMarked;
