/**
 * The Java API. Start with {@link io.tidemark.pipeline.api.Tidemark}, whose {@link io.tidemark.pipeline.api.Cluster} has the operations. All other
 * packages of {@code io.tidemark.pipeline} are internal. docs/reference/java.md has an example.
 */
@NullMarked
package io.tidemark.pipeline.api;

import org.jspecify.annotations.NullMarked;
