/**
 * Finds the stored segments at which replay ends, such as those after a break.
 * Start with {@link io.tidemark.pipeline.repository.catalog.stops.ReplayStops}.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.stops;

import org.jspecify.annotations.NullMarked;
