package io.tidemark.pipeline.postgres.wal.rmgr;

import io.tidemark.crypto.postgres.RelFileLocator;
import java.time.Instant;

/**
 * pg_tde's records about its keys. The log contains no keys. It contains names of keys, signatures made with keys, which are
 * skipped here, and the options of key providers.
 *
 * <p>In all records, {@code database} is an OID, unsigned. 1664 stands for the server, and 1663 for the default key.
 *
 * <p>Source: pg_tde 2.2.0, src/include/access/pg_tde_xlog.h.
 */
public sealed interface TdeData extends MainData {

    /** A relation gets an internal key. Each server creates its own. */
    record CreateRelationKey(RelFileLocator relation) implements TdeData {}

    /** A relation no longer needs an internal key, because it is unencrypted or was dropped. */
    record DeleteRelationKey(RelFileLocator relation) implements TdeData {}

    /** A database or the server gets its first principal key. */
    record AddPrincipalKey(PrincipalKeyName key, Instant created) implements TdeData {}

    /** A database or the server changes to another principal key. To replay this, a server needs the old and the new key. */
    record RotatePrincipalKey(PrincipalKeyName key) implements TdeData {}

    /** The principal key of a database is removed, with its internal keys. */
    record DeletePrincipalKey(long database) implements TdeData {}

    /**
     * The name of a principal key and its provider, which identify the key.
     *
     * @param provider negative for a global provider, positive for one of the database
     */
    record PrincipalKeyName(long database, int provider, String name) {}

    /** A key provider is added, changed or deleted. */
    record WriteKeyProvider(long database, long offset, Provider provider) implements TdeData {}

    /**
     * A key provider, as it is stored in its file.
     *
     * @param type pg_tde's number: 0 deleted, 1 file, 2 vault-v2, 3 kmip
     * @param options JSON, which says where keys are, and in old versions contains a token. So it is never printed.
     */
    record Provider(int id, String name, String options, int type) {
        @Override
        public String toString() {
            return "Provider[id=" + id + ", name=" + name + ", type=" + type + "]";
        }
    }

    /** A database gets the extension pg_tde. Key files that it may still have from before are removed. */
    record InstallExtension(long database) implements TdeData {}
}
