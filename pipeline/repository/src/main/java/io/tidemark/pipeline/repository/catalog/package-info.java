/**
 * Opens a repository, and knows which systems it holds.
 * Start with {@link io.tidemark.pipeline.repository.catalog.Repository}, which is an opened repository. Of the packages below, {@code layout} names
 * its objects, {@code sealed} reads and writes them, and {@code segments} reads WAL. The others each answer one kind of question.
 * Flow: ObjectStore -> RepositoryMarker -> Repository -> SealedObjects -> Facts and files. This package decides nothing about what to
 * archive, keep or restore, and fetches no keys.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog;

import org.jspecify.annotations.NullMarked;
