/**
 * Reads connection strings, service files and password files as libpq does, and returns where a server is and how to reach it.
 * Start with {@link io.tidemark.pipeline.postgres.conninfo.Conninfo}. This package never connects, and never prints a password. It does no
 * I/O except for small files, where a method says so.
 * Source: PostgreSQL 17, libpq: Database Connection Control Functions; The Password File; The Connection Service File.
 */
@NullMarked
package io.tidemark.pipeline.postgres.conninfo;

import org.jspecify.annotations.NullMarked;
