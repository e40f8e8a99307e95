/**
 * Knows the directory {@code tidemark.filling}, which a data directory has from {@code restore --instant} until all its pages are here.
 * Start with {@link io.tidemark.pipeline.repository.filling.FillingDirectory}; {@link io.tidemark.pipeline.repository.filling.FillingStatus} is what commands show of it.
 * {@link io.tidemark.pipeline.repository.filling.DirectoryUsers} finds the processes that copy the data directory, or still use the mount.
 * Never reads a repository, and never writes a page: {@code instant.pages} and the program {@code tidemark-fs} do that.
 * Source: docs/internals/instant.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.filling;

import org.jspecify.annotations.NullMarked;
