/** {@code tidemark promote}. Start with {@code Promotion}; {@code ReplayControl} sends the statements and signals. */
@NullMarked
package io.tidemark.pipeline.engine.operation.promotion;

import org.jspecify.annotations.NullMarked;
