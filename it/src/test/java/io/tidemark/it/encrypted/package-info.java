/**
 * Clusters that pg_tde encrypts: backups, restores, and the search for plaintext that must not be there.
 * Start with {@link io.tidemark.it.encrypted.PgTdeServerTest}.
 * Needs {@code -Dtidemark.pg_tde}, the directory of a PostgreSQL with pg_tde; without it most of these tests are skipped.
 */
@NullMarked
package io.tidemark.it.encrypted;

import org.jspecify.annotations.NullMarked;
