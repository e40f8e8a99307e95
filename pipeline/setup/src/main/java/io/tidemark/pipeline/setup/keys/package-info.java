/** The places of a host's keys and credentials, and whether {@code setup} may write there. Start with {@link io.tidemark.pipeline.setup.keys.KeyFiles}. */
@NullMarked
package io.tidemark.pipeline.setup.keys;

import org.jspecify.annotations.NullMarked;
