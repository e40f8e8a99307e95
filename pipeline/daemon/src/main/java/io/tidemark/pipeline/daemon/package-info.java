/**
 * The daemon: a process that keeps running, listens on a Unix socket, and answers PostgreSQL's archive_command and restore_command.
 * Start with {@link io.tidemark.pipeline.daemon.Daemon}, its life from start to end. {@code protocol.CallHandler} does the work, {@link
 * io.tidemark.pipeline.daemon.StatusReport} describes its state.
 * Flow: client -> socket -> Call -> CallHandler -> lines of the answer.
 * Never needs files of its own for safety: after kill -9 the commands do the work themselves.
 * Source: docs/operate/daemon.md.
 */
@NullMarked
package io.tidemark.pipeline.daemon;

import org.jspecify.annotations.NullMarked;
