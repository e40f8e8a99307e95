/**
 * Servers for tests. They speak PostgreSQL's real protocol on real sockets, and send what a test tells them to.
 *
 * <p>A test gives {@link io.tidemark.pipeline.postgres.testing.ScriptedPostgres} one script for each connection. {@code ServerBytes} has
 * the messages.
 * Source: PostgreSQL 17, Frontend/Backend Protocol.
 */
@NullMarked
package io.tidemark.pipeline.postgres.testing;

import org.jspecify.annotations.NullMarked;
