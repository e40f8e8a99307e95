/**
 * Declares every setting once: its name, type, default and description.
 * Start with {@link io.tidemark.pipeline.base.config.declaration.Settings}, the list. Each entry is a {@link
 * io.tidemark.pipeline.base.config.declaration.Setting}.
 * Flow: Setting -> package reading (parses and checks values), docs/reference/configuration.md, the template that {@code config template} prints. A
 * new setting needs a declaration here and a component in one of the records of package config.
 */
@NullMarked
package io.tidemark.pipeline.base.config.declaration;

import org.jspecify.annotations.NullMarked;
