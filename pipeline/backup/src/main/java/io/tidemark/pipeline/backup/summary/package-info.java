/**
 * Finds out from the WAL summaries of PostgreSQL 17 and later which blocks a backup has to read.
 *
 * <p>{@link io.tidemark.pipeline.backup.summary.SummaryDirectory} finds the summaries since the parent backup. {@link
 * io.tidemark.pipeline.backup.summary.SummaryFile} reads each into {@link io.tidemark.pipeline.backup.summary.ChangedBlocks}. Whatever makes
 * them unusable is a {@link io.tidemark.pipeline.backup.summary.UnusableSummaries}, and the backup compares pages instead.
 */
@NullMarked
package io.tidemark.pipeline.backup.summary;

import org.jspecify.annotations.NullMarked;
