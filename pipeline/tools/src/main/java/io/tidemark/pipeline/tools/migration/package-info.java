/**
 * Translates the settings of pgBackRest, WAL-G and Barman into a configuration for Tidemark.
 * Start with {@link io.tidemark.pipeline.tools.migration.Migration}. It returns a {@link io.tidemark.pipeline.tools.migration.MigrationResult}.
 * Flow: files -> FoundSettings (settings by tool) -> a translation for each tool -> ConfigurationDraft, remarks, commands.
 * Never shows a secret: the configuration names a file, and the user runs a command that copies the secret into it. The translations follow
 * pgBackRest 2.60, WAL-G 3.0 and Barman 3.20.
 */
@NullMarked
package io.tidemark.pipeline.tools.migration;

import org.jspecify.annotations.NullMarked;
