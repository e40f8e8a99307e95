/**
 * The HTTP proxy of a site, for each kind of client.
 * Start with {@link io.tidemark.sinks.proxy.HttpProxy}. {@link io.tidemark.sinks.proxy.DirectHosts} is one of its exceptions.
 * Knows no store.
 */
@NullMarked
package io.tidemark.sinks.proxy;

import org.jspecify.annotations.NullMarked;
