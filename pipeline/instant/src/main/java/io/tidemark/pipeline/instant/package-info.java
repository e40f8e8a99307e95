/**
 * Instant recovery: a server that starts before its large files are restored.
 * Start with {@link InstantSteps}, which a restore calls. {@code filling} has the operations, and {@code pages} delivers the pages.
 */
@NullMarked
package io.tidemark.pipeline.instant;

import org.jspecify.annotations.NullMarked;
