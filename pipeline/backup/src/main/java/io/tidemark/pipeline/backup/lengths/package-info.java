/**
 * Whether the relations of a new backup are as long as they should be. {@code LostPages} compares their {@code RelationSizes} with a {@code Baseline}
 * and with the WAL. {@code Suspects} keeps that cheap.
 */
@NullMarked
package io.tidemark.pipeline.backup.lengths;

import org.jspecify.annotations.NullMarked;
