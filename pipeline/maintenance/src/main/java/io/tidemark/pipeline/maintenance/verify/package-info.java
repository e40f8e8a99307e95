/**
 * {@code verify}: reads back everything that restores need. Start at {@link io.tidemark.pipeline.maintenance.verify.Verify}.
 *
 * <p>{@code NeededChunks} reads manifests and layouts, and notes what each pack must hold. The work is then divided into {@code
 * Unit}s, which run side by side: a pack ({@code PackVerification}), a stretch of WAL ({@code WalVerification}) or a small object.
 * {@code Verdicts} collects the damage and records it, and {@code Healing} takes sound objects from another repository.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.verify;

import org.jspecify.annotations.NullMarked;
