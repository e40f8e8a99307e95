/**
 * Decides whether a restore may replace the cluster in its directory, and what it must keep of that cluster.
 * Start with {@link io.tidemark.pipeline.restore.replace.ReplacedCluster}, which holds all that a plan has decided.
 * Flow: DirectoryCheck -> OldDirectory, OldWalCheck, LaterTablespaces -> ReplacedCluster.
 */
@NullMarked
package io.tidemark.pipeline.restore.replace;

import org.jspecify.annotations.NullMarked;
