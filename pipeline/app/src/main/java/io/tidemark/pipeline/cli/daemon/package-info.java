/**
 * The daemon's commands, and its answers to archive-push and archive-get.
 * Start with {@link io.tidemark.pipeline.cli.daemon.DaemonCommand}; {@code ServedCalls} answers one call as the command itself
 * would.
 * Source: docs/operate/daemon.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.daemon;

import org.jspecify.annotations.NullMarked;
