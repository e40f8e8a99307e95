/**
 * Decides whether a backup holds a whole cluster.
 *
 * <p>Start with {@link io.tidemark.pipeline.repository.catalog.cluster.RequiredParts}, which compares the names in a manifest
 * ({@link io.tidemark.pipeline.repository.catalog.cluster.BackupListing}) with what the cluster's own catalogs say. A part that is missing is no fault if the
 * backup's WAL creates, moves or removes it. {@link io.tidemark.pipeline.repository.catalog.cluster.ClusterProof} reads catalogs and WAL from a repository, and
 * {@link io.tidemark.pipeline.repository.catalog.cluster.ClusterVerdicts} remembers its answers for the backups of one system.
 *
 * <p>Source: docs/FORMAT.md, "A whole cluster".
 */
@NullMarked
package io.tidemark.pipeline.repository.catalog.cluster;

import org.jspecify.annotations.NullMarked;
