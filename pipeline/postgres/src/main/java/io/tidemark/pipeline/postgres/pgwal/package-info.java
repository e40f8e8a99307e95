/**
 * Looks into the server's directory {@code pg_wal}: how much WAL is waiting for the archiver, and how much space is left. Changes nothing
 * there.
 *
 * <p>{@link io.tidemark.pipeline.postgres.pgwal.WalDirectory} reads the marks in archive_status. The command {@code check} and the daemon's
 * metrics show the result. {@link io.tidemark.pipeline.postgres.pgwal.ProvidedWal} names the files that a restore has put there.
 */
@NullMarked
package io.tidemark.pipeline.postgres.pgwal;

import org.jspecify.annotations.NullMarked;
