/**
 * Writes for people and programs: sizes, tables, progress and failures.
 * Start with {@link io.tidemark.pipeline.runtime.report.Printable}: every name from outside passes through it before it is printed.
 */
@NullMarked
package io.tidemark.pipeline.cli.text;

import org.jspecify.annotations.NullMarked;
