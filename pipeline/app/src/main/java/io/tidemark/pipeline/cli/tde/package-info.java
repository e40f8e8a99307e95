/**
 * The commands below {@code tde}: they work on pg_tde's own files, and replace Percona's wrappers.
 * Start with {@link io.tidemark.pipeline.cli.tde.TdeCommand}, which lists them.
 * Flow: options -> {@code tools.tde} or {@code tools.wrapper} -> text, JSON or data.
 * Source: docs/operate/pg_tde-tools.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.tde;

import org.jspecify.annotations.NullMarked;
