/**
 * Reads a copy of pg_tde's files on any host: lists keys, decrypts and encrypts WAL, decrypts and checks relations, and changes key
 * providers.
 * Start with {@link io.tidemark.pipeline.tools.tde.KeyDirectory}; {@link io.tidemark.pipeline.tools.tde.WalConversion} shows how it is
 * used.
 * Flow: KeyDirectory -> bytes of a file -> cipher -> check of the plain content -> Destination.
 * Never takes data for plain because keys are missing, and never writes content that was not checked.
 * Source: docs/internals/pg_tde-files.md.
 */
@NullMarked
package io.tidemark.pipeline.tools.tde;

import org.jspecify.annotations.NullMarked;
