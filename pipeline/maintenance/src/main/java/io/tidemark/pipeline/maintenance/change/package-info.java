/**
 * Has the classes with which expiry, repair and copy change a repository.
 * Start with {@link MarkWriter}, which stores the small objects that record a decision, and {@link Deletion}, which deletes and counts.
 * Flow: a decision -> a mark or a deletion, unless the {@link RunMode} is a dry run -> counts and {@link Remarks} for the report.
 * The callers decide what is changed.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.change;

import org.jspecify.annotations.NullMarked;
