/**
 * The commands {@code demo} and {@code config import}. No backup needs them.
 * Start with {@link io.tidemark.pipeline.cli.tools.DemoCommand}.
 * Flow: options -> a package below {@code tools} -> text. The commands for key servers and for pg_tde's files are in the packages {@code
 * cli.kmip} and {@code cli.tde}.
 */
@NullMarked
package io.tidemark.pipeline.cli.tools;

import org.jspecify.annotations.NullMarked;
