/**
 * Backs up a running server or a stopped data directory into packs and a manifest.
 * Start with {@link io.tidemark.pipeline.backup.OnlineBackup}, whose comment lists the steps, then read {@link
 * io.tidemark.pipeline.backup.run.BackupRun}. The packages below do one step each: {@code source} and {@code online} read files, {@code tde}
 * handles encrypted ones, {@code parent} finds what an earlier backup has already, {@code pack} makes packs and the manifest, and {@code
 * wal} waits for the WAL.
 *
 * <p>This package never restores, and it archives no WAL segments. Only a timeline's history file is stored here, if the archiver has
 * missed it.
 *
 * <p>Sources: docs/FORMAT.md; PostgreSQL 17, Streaming Replication Protocol and src/backend/backup/basebackup.c.
 */
@NullMarked
package io.tidemark.pipeline.backup;

import org.jspecify.annotations.NullMarked;
