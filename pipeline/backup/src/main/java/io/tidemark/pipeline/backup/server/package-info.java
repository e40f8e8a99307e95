/**
 * Collects the configuration files of a server for its backup.
 * Start with {@link io.tidemark.pipeline.backup.server.ConfigurationSearch}.
 * Flow: config_file, hba_file, ident_file and the user's list -> ConfigurationSearch (HostFiles) -> FoundConfiguration -> pieces of one file.
 * Never fails a backup: what it cannot read becomes a warning.
 * Source: postgresql-common, PgCommon.pm.
 */
@NullMarked
package io.tidemark.pipeline.backup.server;

import org.jspecify.annotations.NullMarked;
