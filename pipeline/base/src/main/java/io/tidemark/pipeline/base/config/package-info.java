/**
 * The configuration: immutable records, and the small types that their values need.
 * Start with {@link io.tidemark.pipeline.base.config.Configuration}. The package {@code declaration} declares each setting once, with its type,
 * default and description; the package {@code reading} makes a Configuration of files, environment variables and options.
 * Never opens a repository or a key: the code that uses a file named here reads that file.
 * Source: docs/reference/configuration.md.
 */
@NullMarked
package io.tidemark.pipeline.base.config;

import org.jspecify.annotations.NullMarked;
