/**
 * Handles clusters that pg_tde encrypts: knows which keys existed while a backup ran, and which file is decrypted with which key.
 * Start with {@link io.tidemark.pipeline.backup.tde.SeenKeys}. {@code RelationKeySearch} finds the key for each file, and {@code Opener}
 * decrypts its chunks. A file is only decrypted if its pages make sense under the key, never just because there is a key.
 *
 * <p>Sources: docs/FORMAT.md; pg_tde 2.2.0, src/smgr/pg_tde_smgr.c.
 */
@NullMarked
package io.tidemark.pipeline.backup.tde;

import org.jspecify.annotations.NullMarked;
