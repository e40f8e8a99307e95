/**
 * The command {@code setup}, which leads from a running server to its first backup.
 * Start with {@link io.tidemark.pipeline.cli.setup.SetupCommand}.
 * Source: docs/start/archive.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.setup;

import org.jspecify.annotations.NullMarked;
