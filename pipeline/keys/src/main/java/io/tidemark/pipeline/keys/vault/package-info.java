/**
 * Keys in a KV store of Vault or OpenBao, where pg_tde can keep its principal keys too.
 * Start with {@link io.tidemark.pipeline.keys.vault.VaultKeyProvider}.
 * Flow: token file, trusted certificates, addresses -> one HTTPS connection for each request -> status and JSON -> FetchedKey.
 * Never follows a redirect, never sends a token before the server's certificate and name were checked, and never prints a token or a key.
 * Uses Netty's handlers with buffers that are overwritten. Gson makes a string of a fetched key, which stays until Java reuses its memory.
 * Source: Vault's HTTP API, KV secrets engine version 2; pg_tde 2.2.0, src/keyring/keyring_vault.c.
 */
@NullMarked
package io.tidemark.pipeline.keys.vault;

import org.jspecify.annotations.NullMarked;
