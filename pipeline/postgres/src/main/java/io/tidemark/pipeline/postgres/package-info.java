/**
 * Our own client for PostgreSQL, and readers for what PostgreSQL writes to disk about itself, such as its control file ({@code PgControl}).
 * Start with {@link io.tidemark.pipeline.postgres.PostgresClient}, which opens a {@code PostgresConnection} for queries, replication
 * commands and base backups. Below it, {@code conninfo} reads connection strings, {@code wire} moves bytes over a socket, {@code startup}
 * logs in, and {@code message} turns bytes into messages. Data are read from the socket only when somebody asks for them.
 *
 * <p>This package decides nothing about backups.
 * Source: PostgreSQL 17, Frontend/Backend Protocol; Streaming Replication Protocol; src/include/catalog/pg_control.h.
 */
@NullMarked
package io.tidemark.pipeline.postgres;

import org.jspecify.annotations.NullMarked;
