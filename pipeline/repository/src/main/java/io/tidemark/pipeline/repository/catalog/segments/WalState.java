package io.tidemark.pipeline.repository.catalog.segments;

import io.tidemark.pipeline.base.host.EnumWord;

/**
 * Says how a WAL segment is stored, compared with the server's file in pg_wal. It is the field {@code state} of the segment's
 * facts.
 */
public enum WalState {
    /** Unchanged; the server had encrypted nothing in it. */
    PLAIN,
    /** Decrypted; pg_tde had encrypted some or all of it. */
    OPENED,
    /** Unchanged and still encrypted by pg_tde. */
    AS_FOUND;

    /** Returns the word that facts have. */
    @Override
    public String toString() {
        return EnumWord.of(this);
    }
}
