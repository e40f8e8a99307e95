/**
 * The life of an instant recovery after its restore: mounting, filling, waiting, discarding, and the claims on its backup.
 * Start with {@link io.tidemark.pipeline.restore.filling.FillingOperation}.
 */
@NullMarked
package io.tidemark.pipeline.restore.filling;

import org.jspecify.annotations.NullMarked;
