/** {@code tidemark promote}. Start with {@code Promotion}; {@code ReplayControl} does what is done to the server. */
@NullMarked
package io.tidemark.pipeline.engine.operation.promotion;

import org.jspecify.annotations.NullMarked;
