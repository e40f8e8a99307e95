/**
 * Writes the settings with which a restored server starts, recovers and archives.
 * Start with {@link io.tidemark.pipeline.restore.settings.RecoverySettings}; {@link io.tidemark.pipeline.restore.settings.AutoConf} is the file
 * postgresql.auto.conf.
 * Flow: target and configuration -> ServerSetting -> AutoConf -> restore.OwnFiles, which writes the files.
 * Source: PostgreSQL 17, documentation, "Archive Recovery" and "Recovery Target".
 */
@NullMarked
package io.tidemark.pipeline.restore.settings;

import org.jspecify.annotations.NullMarked;
