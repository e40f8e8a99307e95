/**
 * Turns the text of a database into Java's strings and back, without losing a byte. Does no I/O.
 *
 * <p>Start with {@link io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding}.
 * Source: PostgreSQL 17, Character Set Support.
 */
@NullMarked
package io.tidemark.pipeline.postgres.wal.encoding;

import org.jspecify.annotations.NullMarked;
