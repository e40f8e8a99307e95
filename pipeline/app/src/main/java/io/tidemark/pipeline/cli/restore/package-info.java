/**
 * The command {@code restore}: its options, the question before anything is overwritten, and its reports. {@code rehearse} and
 * {@code extract} restore to the same targets, into a scratch directory.
 * Start with {@link io.tidemark.pipeline.cli.restore.RestoreCommand}; {@code RestoreOptions} turns its options into a request.
 * Flow: options -> RestoreOrder -> Restore -> the plan, or what was restored.
 * Source: docs/recover/restore.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.restore;

import org.jspecify.annotations.NullMarked;
