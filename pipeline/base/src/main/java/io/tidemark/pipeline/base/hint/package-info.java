/**
 * The commands that messages offer to the user.
 * Start with {@link io.tidemark.pipeline.base.hint.ShownCommand}, which is one such command. {@link io.tidemark.pipeline.base.hint.ClusterHints} gives it
 * {@code --config} and {@code --cluster} where a message leaves the program.
 */
@NullMarked
package io.tidemark.pipeline.base.hint;

import org.jspecify.annotations.NullMarked;
