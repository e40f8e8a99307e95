/**
 * The commands below {@code wal}: find, gaps, inspect and convert.
 * Start with {@link io.tidemark.pipeline.cli.wal.WalCommand}, which lists them.
 * Flow: options -> {@code WalQueryOperation} -> a search in a package below {@code search} -> text or JSON. {@code RestoreAdvice} adds restore commands that fit the
 * result. docs/recover/wal.md describes the commands.
 */
@NullMarked
package io.tidemark.pipeline.cli.wal;

import org.jspecify.annotations.NullMarked;
