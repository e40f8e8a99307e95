/**
 * The interface to all places that keep keys, and the provider for files.
 * Start with {@link io.tidemark.pipeline.keys.provider.KeyProvider}.
 * Flow: KeyReference -> (cache) -> file, Vault or KMIP server -> FetchedKey, which the subscriber closes.
 * Never logs, prints or stores a key, and knows nothing about keysets.
 * Source: {@code docs/FORMAT.md}.
 */
@NullMarked
package io.tidemark.pipeline.keys.provider;

import org.jspecify.annotations.NullMarked;
