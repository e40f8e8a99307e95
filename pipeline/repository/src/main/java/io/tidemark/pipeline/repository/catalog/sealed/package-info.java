/**
 * Stores and reads the encrypted objects of a repository, with their metadata.
 * Start with {@link io.tidemark.pipeline.repository.catalog.sealed.SealedObjects}.
 * Flow: SealedBody -> SealedPut -> ObjectStore -> SealedReading, or SecondObject if the first one is corrupt -> Facts and files.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.sealed;

import org.jspecify.annotations.NullMarked;
