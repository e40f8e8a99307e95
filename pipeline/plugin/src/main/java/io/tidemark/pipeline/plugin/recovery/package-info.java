/** The call with which the Job of a recovery gets its data directory. Start with {@link RecoveryCall}. */
@NullMarked
package io.tidemark.pipeline.plugin.recovery;

import org.jspecify.annotations.NullMarked;
