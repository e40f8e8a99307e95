/**
 * Gets the keys and encrypts the files, if the restored cluster uses pg_tde.
 * Start with {@link io.tidemark.pipeline.restore.tde.KeyPreparation}, which gets all keys; {@link
 * io.tidemark.pipeline.restore.tde.RestoredKeys} holds them during a run.
 * Flow: manifest -> EncryptedFiles -> KeyPreparation (captures; KeyDemands -> NeededKeys -> KeyRouter decide about principal keys)
 * -> RestoredKeys -> FileChange for each file, and the new
 * files of pg_tde/.
 * Never writes a file. The classes in restore.files write the encrypted bytes.
 * Source: pg_tde 2.2.0, src/access/pg_tde_tdemap.c and src/access/pg_tde_xlog_keys.c.
 */
@NullMarked
package io.tidemark.pipeline.restore.tde;

import org.jspecify.annotations.NullMarked;
