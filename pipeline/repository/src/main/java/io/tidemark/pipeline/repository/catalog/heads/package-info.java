/**
 * Knows the beginnings of all manifests of a system without reading each of them.
 * Start with {@link io.tidemark.pipeline.repository.catalog.heads.BackupHeads}.
 * Flow: listing -> HeadIndex (what is cached) and the newest manifests -> BackupHeads -> HeadIndex again, after a backup or an expiry.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.heads;

import org.jspecify.annotations.NullMarked;
