/**
 * What expiry, repair and copy share when they change a repository.
 * Start with {@link MarkWriter}, which puts the small objects that decide something, and {@link Deletion}, which deletes and counts.
 * Flow: a decision -> a mark or a deletion, unless the {@link RunMode} is a dry run -> figures and {@link Remarks} for the report.
 * Never decides what is changed.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.change;

import org.jspecify.annotations.NullMarked;
