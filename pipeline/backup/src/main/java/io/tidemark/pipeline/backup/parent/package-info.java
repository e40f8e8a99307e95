/**
 * Finds out what earlier backups have of a cluster, so that a new backup need not store it again.
 *
 * <p>{@link io.tidemark.pipeline.backup.parent.ParentSearch} chooses the earlier backup, and {@link
 * io.tidemark.pipeline.backup.parent.EarlierPages} knows its files. {@code KnownFile} decides page by page what has changed.
 *
 * <p>Pages are only reused if their content is the same, or if the file system proves that a file was not touched (see docs/FORMAT.md).
 */
@NullMarked
package io.tidemark.pipeline.backup.parent;

import org.jspecify.annotations.NullMarked;
