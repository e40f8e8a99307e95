/**
 * Lets one call of archive-push or archive-get do the work of the next calls too, where no daemon answers them.
 * Start with {@link io.tidemark.pipeline.archive.batch.Batch}. It leaves {@link io.tidemark.pipeline.archive.batch.Receipts},
 * from which the launcher answers the next calls without starting Java.
 * Two promises hold here: a batch never changes the answer of the call that runs it, and a receipt counts only for the same
 * command, while the files that it names are unchanged.
 * Source: docs/operate/daemon.md; deploy/bin/tidemark.
 */
@NullMarked
package io.tidemark.pipeline.archive.batch;

import org.jspecify.annotations.NullMarked;
