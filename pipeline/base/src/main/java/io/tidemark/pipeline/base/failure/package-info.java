/**
 * The failures that Tidemark reports: one class for each way to deal with a failure.
 * Start with {@link io.tidemark.pipeline.base.failure.TidemarkException}, whose subclasses are all here; {@link
 * io.tidemark.pipeline.base.failure.FailureKind} decides the exit code. {@link io.tidemark.pipeline.base.failure.SystemWords} turns errors of the
 * operating system into words for people. A {@link io.tidemark.pipeline.base.failure.Detour} is no failure, and stays inside Tidemark.
 * {@link io.tidemark.pipeline.base.failure.DoublingPause} says how long to wait before the next try.
 * Source: docs/reference/exit-codes.md.
 */
@NullMarked
package io.tidemark.pipeline.base.failure;

import org.jspecify.annotations.NullMarked;
