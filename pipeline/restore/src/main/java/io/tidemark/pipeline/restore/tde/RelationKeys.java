package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import java.util.Optional;
import java.util.Set;

/** The internal keys that the restored relations get: those of the origin, or new ones. Must be closed, to wipe new keys. */
interface RelationKeys extends AutoCloseable {
    /** Returns whether the keys differ from the origin's, so that no page and no wrapped key of the origin can stay as it is. */
    boolean areNew();

    /** The relations whose keys this object has. */
    Set<RelFileLocator> relations();

    /** The key is lent. */
    Optional<InternalKey> of(RelFileLocator relation);

    /** Returns whether a relation gets a new key for AES-256. */
    boolean hasNewAes256();

    @Override
    void close();

    /** @param origin lent */
    record Kept(OriginKeys origin, Set<RelFileLocator> relations) implements RelationKeys {
        @Override
        public boolean areNew() {
            return false;
        }

        @Override
        public Optional<InternalKey> of(RelFileLocator relation) {
            return origin.relation(relation);
        }

        @Override
        public boolean hasNewAes256() {
            return false;
        }

        @Override
        public void close() {}
    }
}
