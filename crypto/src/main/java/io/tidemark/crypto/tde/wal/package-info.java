/**
 * Finds out which WAL is encrypted with which key, and decrypts and encrypts it as pg_tde does.
 * Start with {@link io.tidemark.crypto.tde.wal.WalRangeTable}; {@link io.tidemark.crypto.tde.wal.WalCipher} applies it to bytes.
 * Flow: WalKeyFile and principal key -> WalRangeTable -> WalCipher: WAL at a location -> the same bytes decrypted or encrypted.
 * Never parses WAL: it is not authenticated, so a wrong key gives noise, which only a check of the records detects.
 * Source: docs/internals/pg_tde-files.md; pg_tde 2.2.0, src/access/pg_tde_xlog_smgr.c and src/encryption/enc_tde.c.
 */
@NullMarked
package io.tidemark.crypto.tde.wal;

import org.jspecify.annotations.NullMarked;
