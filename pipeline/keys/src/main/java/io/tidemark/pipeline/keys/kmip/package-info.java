/**
 * Keys at a KMIP server: those that pg_tde has registered there, and Tidemark's own.
 * Start with {@link io.tidemark.pipeline.keys.kmip.KmipKeyProvider}. Commands and checks begin with {@link
 * io.tidemark.pipeline.keys.kmip.KmipService}.
 * Flow: KeyReference -> Locate -> Get, or Export if the key's state forbids Get -> FetchedKey; or Encrypt and Decrypt at the server.
 * Never uses the first of several keys, never searches by state, and never creates a key because a server did not answer.
 * Source: {@code docs/internals/kmip-servers.md}, which says how servers behave and how pg_tde names its keys.
 */
@NullMarked
package io.tidemark.pipeline.keys.kmip;

import org.jspecify.annotations.NullMarked;
