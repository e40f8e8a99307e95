/**
 * Archives finished WAL before PostgreSQL asks for it, by the {@code .ready} files in {@code pg_wal/archive_status}.
 * Start with {@link io.tidemark.pipeline.daemon.ahead.ArchiveLine}, which archives the files of one server in PostgreSQL's
 * order; {@link io.tidemark.pipeline.daemon.ahead.ArchiveLines} finds the line of a server.
 * Three promises hold here: a file is acknowledged only if it is the one that was stored; nothing is archived ahead for a
 * server that has not asked since its start; no repository shows a file before the files in front of it.
 * Source: docs/operate/daemon.md; PostgreSQL 17, pgarch.c.
 */
@NullMarked
package io.tidemark.pipeline.daemon.ahead;

import org.jspecify.annotations.NullMarked;
