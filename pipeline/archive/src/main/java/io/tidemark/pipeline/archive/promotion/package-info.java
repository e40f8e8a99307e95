/** {@code tidemark promote}. Start with {@code Promotion}; {@code ReplayControl} sends the statements and signals. */
@NullMarked
package io.tidemark.pipeline.archive.promotion;

import org.jspecify.annotations.NullMarked;
