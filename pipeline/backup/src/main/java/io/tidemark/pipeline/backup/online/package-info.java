/**
 * Reads the files of a running server, either from its disk ({@code FilePieces}) or as the server sends them ({@code StreamedPieces}).
 * {@link io.tidemark.pipeline.backup.online.ReadingChoice} decides between the two.
 *
 * <p>Both give pieces and tell {@link io.tidemark.pipeline.backup.online.OnlineReading} about the backup's start, stop and tablespaces. At
 * the end {@code OnlineFinalCheck} compares the result with the server's manifest. {@code ServerTimeline} checks that the server is not
 * an old primary.
 * Source: PostgreSQL 17, BASE_BACKUP, pg_backup_start and pg_backup_stop.
 */
@NullMarked
package io.tidemark.pipeline.backup.online;

import org.jspecify.annotations.NullMarked;
