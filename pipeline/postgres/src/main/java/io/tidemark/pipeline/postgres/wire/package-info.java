/**
 * Connections to a server: sockets, TLS, and messages that are read only when somebody asks for them.
 *
 * <p>{@link io.tidemark.pipeline.postgres.wire.PostgresDialer} opens a {@code Wire}. Each request on it is an {@code PostgresExchange}. Bytes pass through
 * TLS and {@code MessageDecoder} to {@code SessionHandler}, which gives the messages to the exchange as far as its subscriber wants them.
 * This package does not know what a query or a backup is.
 * Source: PostgreSQL 17, Frontend/Backend Protocol, Message Flow.
 */
@NullMarked
package io.tidemark.pipeline.postgres.wire;

import org.jspecify.annotations.NullMarked;
