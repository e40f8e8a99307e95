/**
 * Says what a repository contains: its WAL, and its backups with the decisions about them.
 * Start with {@link io.tidemark.pipeline.repository.catalog.holdings.Inventory}, the one model that all commands use.
 * Flow: listings as streams -> runs of segments and a count for each backup -> headers of manifests -> an Inventory for each system -> RootInfo.
 * Never proves that the objects are sound: {@code verify} does that.
 * Source: docs/FORMAT.md.
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.holdings;

import org.jspecify.annotations.NullMarked;
