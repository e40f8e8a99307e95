/**
 * The protocol between a command and the daemon, and the place of the socket.
 * Start with {@link io.tidemark.pipeline.daemon.protocol.CallHandler}, which gets a {@link
 * io.tidemark.pipeline.daemon.protocol.Call} and answers it.
 * This package only reads and writes messages; the work is done elsewhere.
 * Source: docs/operate/daemon.md.
 */
@NullMarked
package io.tidemark.pipeline.daemon.protocol;

import org.jspecify.annotations.NullMarked;
