/**
 * Asks the cluster's server where its WAL ends, so that a search of the archive can say what it has not seen.
 * Start with {@link io.tidemark.pipeline.runtime.server.LiveServer}.
 * Flow: connection -> one query -> ServerAnswer. The only change on the server is a switch of the segment, which the caller must ask for.
 */
@NullMarked
package io.tidemark.pipeline.runtime.server;

import org.jspecify.annotations.NullMarked;
