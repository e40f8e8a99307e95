/** What a {@code Cluster} object asks of Tidemark, and where things lie in its pods. Pure. */
@NullMarked
package io.tidemark.pipeline.plugin.cluster;

import org.jspecify.annotations.NullMarked;
