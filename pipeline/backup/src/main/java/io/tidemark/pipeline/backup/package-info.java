/**
 * Backs up a running server or a stopped data directory into packs and a manifest, and then applies the retention policy.
 * Start with {@link BackupOperation}. {@code source} reads a cluster's files, and {@code run} stores them. {@code tde} handles encrypted ones,
 * and {@code request} has what goes in and comes out.
 * Never restores, and archives no WAL segments. Only a timeline's history file is stored here, if the archiver has missed it.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.backup;

import org.jspecify.annotations.NullMarked;
