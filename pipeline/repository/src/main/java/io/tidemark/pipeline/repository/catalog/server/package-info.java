/**
 * The settings of a server, as a repository stores them: configuration files in a backup, and ParameterChanges in the metadata of WAL.
 * Start with {@link io.tidemark.pipeline.repository.catalog.server.StoredConfiguration}; Includes says which files a configuration file names.
 * Flow: files of the server -> StoredConfiguration -> one file of the backup -> restore.
 * Never reads or writes a file.
 * Source: PostgreSQL 17, guc-file.l, conffiles.c and hba.c.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.server;

import org.jspecify.annotations.NullMarked;
