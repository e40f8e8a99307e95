/**
 * Makes and parses the names of the objects in a repository, and the labels and identifiers in these names.
 * Start with {@link io.tidemark.pipeline.repository.catalog.layout.ObjectNames}; {@code CatalogName} is a parsed name.
 * This package reads no object.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.layout;

import org.jspecify.annotations.NullMarked;
