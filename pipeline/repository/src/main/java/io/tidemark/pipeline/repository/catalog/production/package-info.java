/**
 * Says which of a cluster's systems is production, after upgrades and their rollbacks.
 * Start with {@link io.tidemark.pipeline.repository.catalog.production.Production}, which does no I/O.
 * Flow: Inventory -> SystemLives -> SystemLife, and LocalSystem -> Production. RepeatedLook keeps the answer current for the daemon.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.production;

import org.jspecify.annotations.NullMarked;
