/**
 * Answers archive-get in the daemon. While PostgreSQL replays a segment, the next ones are fetched ahead.
 * Start with {@link io.tidemark.pipeline.daemon.fetch.Recoveries}; {@code FetchAhead} does the work for one server.
 * Such a segment waits in a file that the call only renames, or in memory. If it was not found ahead, the repositories
 * are asked again: "absent" is never concluded from that.
 * Source: docs/operate/daemon.md; PostgreSQL 18, xlogrecovery.c.
 */
@NullMarked
package io.tidemark.pipeline.daemon.fetch;

import org.jspecify.annotations.NullMarked;
