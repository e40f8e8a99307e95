/**
 * The commands {@code demo} and {@code config import}. No backup needs them.
 * Start with {@link io.tidemark.pipeline.cli.extras.DemoCommand}.
 * Flow: options -> a package below {@code extras} -> text. The commands for key servers and for pg_tde's files are in the packages {@code
 * cli.kmip} and {@code cli.tde}.
 */
@NullMarked
package io.tidemark.pipeline.cli.extras;

import org.jspecify.annotations.NullMarked;
