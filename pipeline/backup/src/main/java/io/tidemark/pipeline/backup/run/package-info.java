/**
 * The steps that the backups of a running and of a stopped server share: announce the backup, choose its parent, pack its pieces, and
 * write the manifest.
 * Start with {@link io.tidemark.pipeline.backup.run.BackupRun}.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.backup.run;

import org.jspecify.annotations.NullMarked;
