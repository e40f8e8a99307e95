/**
 * Reads pg_tde's key files, fetches the principal keys that open them, and stores copies of both in repositories, which are called
 * captures.
 * Start with {@link io.tidemark.pipeline.keys.tde.TdeFiles} and {@link io.tidemark.pipeline.keys.tde.InternalKeys}, which are the opened keys.
 * Flow: TdeSource -> TdeFiles -> PrincipalKeys -> InternalKeys -> archive, backup, restore; Captures stores files and keys.
 * Never decrypts WAL or pages, and never writes into a data directory.
 * Source: docs/FORMAT.md; pg_tde 2.2.0, contrib/pg_tde/documentation and src/access.
 */
@NullMarked
package io.tidemark.pipeline.keys.tde;

import org.jspecify.annotations.NullMarked;
