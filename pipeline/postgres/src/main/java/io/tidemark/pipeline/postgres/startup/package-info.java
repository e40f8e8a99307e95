/**
 * Logs in to a server without giving the password away.
 *
 * <p>{@link io.tidemark.pipeline.postgres.startup.SessionStart} sends the first message and answers authentication requests until the
 * server is ready. {@code Authentication} decides what may be sent over which connection.
 * Source: PostgreSQL 17, Frontend/Backend Protocol, Start-up; SASL Authentication; RFC 5802, 7677, 5929.
 */
@NullMarked
package io.tidemark.pipeline.postgres.startup;

import org.jspecify.annotations.NullMarked;
