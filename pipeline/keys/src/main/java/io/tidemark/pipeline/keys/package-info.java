/**
 * Opens the sealing keyset of a repository, with the keys that the configuration names.
 * Start with {@link io.tidemark.pipeline.keys.KeysetAccess}. Single keys come from the providers in the packages below this one.
 * Flow: list keys/ -> Generation -> key of an {@link io.tidemark.pipeline.keys.Identity} -> SealingKeyset with the right commitment and
 * root -> Repository.
 * Never logs, prints or stores a key.
 * Source: {@code docs/FORMAT.md}.
 */
@NullMarked
package io.tidemark.pipeline.keys;

import org.jspecify.annotations.NullMarked;
