/**
 * Judges whether a cluster is protected, for info, check and the service alike. It does no I/O.
 * Start with {@link io.tidemark.pipeline.check.health.Health}.
 * Flow: Observation -> Health -> Finding.
 */
@NullMarked
package io.tidemark.pipeline.check.health;

import org.jspecify.annotations.NullMarked;
