/**
 * The life of an instant recovery after its restore: mounting, filling, waiting, discarding, and the claims on its backup.
 * Start with {@link io.tidemark.pipeline.instant.filling.FillingOperation}.
 */
@NullMarked
package io.tidemark.pipeline.instant.filling;

import org.jspecify.annotations.NullMarked;
