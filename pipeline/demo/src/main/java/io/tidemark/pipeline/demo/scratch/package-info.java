/**
 * Scratch servers for the demo and for tests.
 * Start with {@link io.tidemark.pipeline.demo.scratch.PostgresServer}. All its files are in a {@link
 * io.tidemark.pipeline.demo.scratch.ScratchDirectory}.
 * Flow: PostgresArchive -> directory of programs -> PostgresServer, which Programs runs as an Account that PostgreSQL accepts.
 * ChildServer runs any other server as a child process. ProcessTree ends a process with its descendants.
 * Never touches a server or a directory that it did not make, and never runs PostgreSQL as root.
 */
@NullMarked
package io.tidemark.pipeline.demo.scratch;

import org.jspecify.annotations.NullMarked;
