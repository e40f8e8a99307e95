/**
 * Tar archives, the format of PostgreSQL's base backups and of our copies of pg_tde's key files.
 * Start with {@link io.tidemark.pipeline.repository.stage.tar.TarStream}; {@link io.tidemark.pipeline.repository.stage.tar.TarWriter} makes small
 * archives.
 * These classes touch no files. The caller has to decide whether links, names and sizes in an archive are acceptable.
 * Source: POSIX.1-2017, pax, ustar Interchange Format; PostgreSQL 17, src/port/tar.c.
 */
@NullMarked
package io.tidemark.pipeline.repository.stage.tar;

import org.jspecify.annotations.NullMarked;
