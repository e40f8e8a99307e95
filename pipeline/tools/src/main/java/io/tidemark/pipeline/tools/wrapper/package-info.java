/**
 * Replaces Percona's pg_tde_archive_decrypt and pg_tde_restore_encrypt: PostgreSQL runs these wrappers, and they run another archiver's
 * command.
 * Start with {@link io.tidemark.pipeline.tools.wrapper.ArchiveWrapper} and {@link io.tidemark.pipeline.tools.wrapper.RestoreWrapper}.
 * Flow: pg_wal -> WalConversion -> a named pipe -> the command; and back.
 * Never puts plain WAL on a disk unless the user allows it, and never takes a failure for a file that is not in the archive.
 * Source: pg_tde 2.2.0, src/bin; PostgreSQL 17, src/common/percentrepl.c and src/backend/access/transam/xlogarchive.c.
 */
@NullMarked
package io.tidemark.pipeline.tools.wrapper;

import org.jspecify.annotations.NullMarked;
