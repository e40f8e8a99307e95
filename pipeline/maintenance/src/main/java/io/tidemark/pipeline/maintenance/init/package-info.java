/**
 * Creates a cluster's root in its repositories: keyset, marker, and a test of the store.
 * Start with {@link io.tidemark.pipeline.maintenance.init.Initialise}; {@link io.tidemark.pipeline.maintenance.init.InitReport} is its
 * result.
 * Flow: look at each repository -> take the keyset of one, or make a new one -> write generations and marker into each.
 * Never overwrites anything, and never creates a keyset beside existing objects.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.maintenance.init;

import org.jspecify.annotations.NullMarked;
