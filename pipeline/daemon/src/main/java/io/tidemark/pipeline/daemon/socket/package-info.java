/**
 * The daemon's end of its socket: one thread accepts callers, reads their calls, and writes the answers.
 * Start with {@link io.tidemark.pipeline.daemon.socket.Listener}; a {@code Caller} is one connection.
 * The thread never waits for a caller or for the work, so a slow caller does not hold up the others.
 * Source: docs/operate/daemon.md.
 */
@NullMarked
package io.tidemark.pipeline.daemon.socket;

import org.jspecify.annotations.NullMarked;
