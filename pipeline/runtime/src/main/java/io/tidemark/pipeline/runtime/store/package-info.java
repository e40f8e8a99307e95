/** A configured repository that is opened with each use, and may not be reachable. */
@NullMarked
package io.tidemark.pipeline.runtime.store;

import org.jspecify.annotations.NullMarked;
