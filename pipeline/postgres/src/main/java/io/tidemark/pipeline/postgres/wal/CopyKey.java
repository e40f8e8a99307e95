package io.tidemark.pipeline.postgres.wal;

import io.tidemark.crypto.postgres.Lsn;
import java.nio.ByteBuffer;

/** The principal key of a restored copy, as far as pg_tde's records need it. */
public interface CopyKey {
    /**
     * Returns the data of an ADD_PRINCIPAL_KEY record that gives this key to a database: the signed header of a key file,
     * without its magic number and padding.
     *
     * @return {@link SegmentRewriter#ADDED_KEY_BYTES} bytes, given
     */
    ByteBuffer addedTo(long database);

    /**
     * Whether replay may write a key provider. It may write all of them, except the one that has this key.
     *
     * @param database OID of the provider's database, or the OID that stands for global providers
     * @param place offset of the provider in its file
     */
    boolean mayWriteProvider(long database, long place);

    /**
     * Returns normally if the copy has a default key. This is called for a record that gives a database its first principal
     * key, but cannot be rewritten. The database then has no principal key of its own, and pg_tde uses the default key.
     *
     * @param record whose effect is lost
     */
    void requireDefault(Lsn record);
}
