/**
 * Keeps fetched keys in memory for some time, so that a command asks its key server once, and archiving continues while the server is away.
 * Start with {@link io.tidemark.pipeline.keys.cache.CachingKeyProvider}.
 * Flow: fetch -> KeyWaiter -> CachedKey; if there is none, SharedRequest -> provider -> a CachedKey, and a copy for each subscriber.
 * Never keeps a failure, and never writes a key to a disk. Written here, because a cache library would neither overwrite removed keys nor
 * return an old key only if its server is away.
 */
@NullMarked
package io.tidemark.pipeline.keys.cache;

import org.jspecify.annotations.NullMarked;
