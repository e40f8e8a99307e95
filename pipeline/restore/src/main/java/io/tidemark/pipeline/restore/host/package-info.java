/**
 * What this host has for a restored server: PostgreSQL's programs, locales, libraries, and {@code tidemark-fs}.
 * Start with {@link io.tidemark.pipeline.restore.host.HostNeeds}, which says in the plan what is lacking.
 */
@NullMarked
package io.tidemark.pipeline.restore.host;

import org.jspecify.annotations.NullMarked;
