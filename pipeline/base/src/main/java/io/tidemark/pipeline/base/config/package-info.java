/**
 * The configuration: an immutable record for each group of settings, which also declares and reads them.
 * Start with {@link io.tidemark.pipeline.base.config.Configuration}. The package {@code declaration} has the types of values; the package
 * {@code reading} collects the values from files, environment variables and options.
 * Never opens a repository or a key: the code that uses a file named here reads that file.
 * Source: docs/reference/configuration.md.
 */
@NullMarked
package io.tidemark.pipeline.base.config;

import org.jspecify.annotations.NullMarked;
