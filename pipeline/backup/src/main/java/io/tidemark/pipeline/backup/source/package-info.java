/**
 * Reads the files of a cluster in pieces. Start with {@link OnlineBackup} or {@link DirectoryBackup}.
 * <ul>
 * <li>A running server's files come from its disk ({@code FilePieces}), or it sends them ({@code StreamedPieces}); {@code ReadingChoice} decides.
 * {@code OnlineFinalCheck} compares the result with the server's manifest, and {@code ServerTimeline} refuses an old primary.
 * <li>{@code SummaryDirectory} finds the WAL summaries that say which blocks have changed. If they are unusable, pages are compared.
 * <li>{@code DataDirectory} inspects a stopped directory, and {@code SourceReading} reads it. {@code SourceWalk} lists the entries of both kinds.
 * <li>{@code ConfigurationSearch} collects the server's configuration files. What it cannot read becomes a warning.
 * <li>{@code WalArrival} waits until the backup's WAL is archived, and {@code WalOwnership} checks that it comes from this server.
 * </ul>
 * Source: PostgreSQL 17, Streaming Replication Protocol, pg_backup_start and src/backend/backup/basebackup.c; postgresql-common, PgCommon.pm.
 */
@NullMarked
package io.tidemark.pipeline.backup.source;

import org.jspecify.annotations.NullMarked;
