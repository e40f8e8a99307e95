/** The half beside the operator: it adds Tidemark to the pods and Jobs of a Cluster. Start with {@link Lifecycle}. */
@NullMarked
package io.tidemark.pipeline.plugin.operator;

import org.jspecify.annotations.NullMarked;
