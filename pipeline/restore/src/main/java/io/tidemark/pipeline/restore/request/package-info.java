/**
 * The values that a restore is given, and its failures. The steps of a restore use this package, and it knows none of them.
 * Start with {@link io.tidemark.pipeline.restore.request.RestoreRequest}.
 */
@NullMarked
package io.tidemark.pipeline.restore.request;

import org.jspecify.annotations.NullMarked;
