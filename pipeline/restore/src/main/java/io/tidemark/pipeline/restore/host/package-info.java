/**
 * What this host has for a restored server: PostgreSQL's programs, locales, libraries, and {@code tidemark-fs}.
 * Start with {@link io.tidemark.pipeline.restore.host.HostNeeds}, which adds a note to the plan for each missing locale or library.
 */
@NullMarked
package io.tidemark.pipeline.restore.host;

import org.jspecify.annotations.NullMarked;
