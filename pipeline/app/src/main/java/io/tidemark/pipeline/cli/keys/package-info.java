/**
 * The commands below {@code keys}: who can open a repository, new keys, the recovery key, and what depends on pg_tde's keys.
 * Start with {@link io.tidemark.pipeline.cli.keys.KeysCommand}, which lists them.
 * Flow: options -> {@code maintenance.keyset} or {@code search.keys} -> text or JSON.
 * Source: docs/operate/keys.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.keys;

import org.jspecify.annotations.NullMarked;
