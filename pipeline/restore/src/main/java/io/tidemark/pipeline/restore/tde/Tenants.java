package io.tidemark.pipeline.restore.tde;

import io.tidemark.pipeline.restore.request.KeyChoice;
import java.util.Map;
import java.util.Set;

/** What a plan knows about the databases at its target. Names are read only if they are asked for. All databases are given by OID. */
public interface Tenants {
    /** What becomes of a database. */
    enum Fate {
        WANTED,
        /** The user has named other databases with {@code --database}. */
        UNWANTED,
        /** It does not exist at the target. */
        DROPPED
    }

    /** Returns the databases whose files come back without their data. */
    Set<Long> empty();

    /** Returns the databases for which the user has named a principal key. */
    Map<Long, KeyChoice.Named> ownKeys();

    Fate fate(long database);

    /** Returns the name at the target, or else the OID. {@code --principal-key} takes both. */
    String name(long database);
}
