/**
 * Scratch PostgreSQL servers for the demo and for tests.
 * Start with {@link io.tidemark.pipeline.extras.scratch.PostgresServer}. All its files are in a {@link
 * io.tidemark.pipeline.extras.scratch.ScratchDirectory}.
 * Flow: PostgresArchive -> directory of programs -> PostgresServer, which Programs runs as an Account that PostgreSQL accepts.
 * Never touches a server or a directory that it did not make, and never runs a server as root.
 */
@NullMarked
package io.tidemark.pipeline.extras.scratch;

import org.jspecify.annotations.NullMarked;
