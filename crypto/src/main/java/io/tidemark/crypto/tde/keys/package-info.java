/**
 * Reads and writes pg_tde's key files, and opens the keys in them.
 * Start with {@link io.tidemark.crypto.tde.keys.RelationKeyFile} and {@link io.tidemark.crypto.tde.keys.WalKeyFile}; a principal key from a
 * {@link io.tidemark.crypto.tde.keys.KeyRing} or a KMS opens them.
 * Flow: bytes of a file -> PrincipalKeyHeader and entries -> unwrap with the principal key -> InternalKey, and back.
 * Never accesses the file system, puts no byte of a key into a message, and refuses versions that are not known.
 * Source: docs/internals/pg_tde-files.md; pg_tde 2.2.0 and 2.1.2, src/access/pg_tde_tdemap.c, src/access/pg_tde_xlog_keys.c,
 * src/keyring/keyring_file.c.
 */
@NullMarked
package io.tidemark.crypto.tde.keys;

import org.jspecify.annotations.NullMarked;
