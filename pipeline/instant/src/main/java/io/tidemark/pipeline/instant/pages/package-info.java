/**
 * Delivers the pages of an instant recovery, while the server already runs.
 * Start with {@link io.tidemark.pipeline.instant.pages.Filler}; {@link io.tidemark.pipeline.restore.host.FileSystemProgram} starts and stops
 * {@code tidemark-fs}, which the server reads through.
 * Flow: tidemark-fs -> PageChannel -> Filler -> PageSources -> OpenedBackup -> FileRestorer -> PageChannel -> tidemark-fs.
 * Never writes a relation's file itself: only tidemark-fs knows which pages the server has written meanwhile.
 * Source: docs/internals/instant.md.
 */
@NullMarked
package io.tidemark.pipeline.instant.pages;

import org.jspecify.annotations.NullMarked;
