/**
 * Makes the configuration and the keys with which a new host takes over the repository of a lost one.
 * Start with {@link io.tidemark.pipeline.setup.adoption.AdoptedInstallation}.
 * Flow: RestoredServer and the saved settings -> AdoptionSources -> OfferedSettings -> AdoptedInstallation.
 */
@NullMarked
package io.tidemark.pipeline.setup.adoption;

import org.jspecify.annotations.NullMarked;
