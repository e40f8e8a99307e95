/**
 * Reads and writes JSON and times as the repository format has them, and prints times for people.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.text;

import org.jspecify.annotations.NullMarked;
