/**
 * Reads packs, which contain the chunks of a backup's files. Never writes.
 * Start with {@link io.tidemark.pipeline.repository.catalog.pack.PackReader}.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.pack;

import org.jspecify.annotations.NullMarked;
