/**
 * Decrypts and encrypts the pages of relations as pg_tde does.
 * Start with {@link io.tidemark.crypto.tde.relation.RelationCipher}.
 * Flow: InternalKey of the relation -> RelationCipher: a page of a fork with its block number -> the same page decrypted or encrypted.
 * Never judges a page: pages are not authenticated, so only their checksum shows whether the key was right.
 * Source: docs/internals/pg_tde-files.md; pg_tde 2.2.0, src/smgr/pg_tde_smgr.c and src/encryption/enc_tde.c.
 */
@NullMarked
package io.tidemark.crypto.tde.relation;

import org.jspecify.annotations.NullMarked;
