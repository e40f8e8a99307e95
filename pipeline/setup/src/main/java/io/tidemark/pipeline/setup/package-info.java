/**
 * What {@code setup} finds and makes before any other command can run: the server on this host, keys, and the configuration.
 * Start with {@link io.tidemark.pipeline.setup.NewInstallation}.
 * Source: docs/start/archive.md.
 */
@NullMarked
package io.tidemark.pipeline.setup;

import org.jspecify.annotations.NullMarked;
