/**
 * Puts the configuration files of a backup back, and says which settings the restored server will have.
 * Start with {@link io.tidemark.pipeline.restore.config.ConfigurationPlan}.
 * Flow: StoredConfiguration -> ConfigPlaces (where) -> AdaptedText (with which paths) -> ConfigurationPlan -> ConfigWriter.
 * Never lets a backup choose a place outside of the data directory, and never overwrites a file there.
 * Source: postgresql-common, pg_createcluster and PgCommon.pm.
 */
@NullMarked
package io.tidemark.pipeline.restore.config;

import org.jspecify.annotations.NullMarked;
