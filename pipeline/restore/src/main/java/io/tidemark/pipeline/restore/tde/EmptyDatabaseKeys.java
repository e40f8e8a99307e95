package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds keys for the relations of databases that come back without their data. Any key will do for them, but without one replay would
 * write their pages unencrypted.
 */
final class EmptyDatabaseKeys implements RelationKeys {
    private final RelationKeys others;
    private final Set<Long> empty;
    private final Set<RelFileLocator> relations;
    private final SecureRandom random;
    private final Map<RelFileLocator, InternalKey> made = new ConcurrentHashMap<>();

    /**
     * @param others given
     * @param encrypted all encrypted relations in the backup
     */
    EmptyDatabaseKeys(RelationKeys others, Set<Long> empty, Set<RelFileLocator> encrypted, SecureRandom random) {
        this.others = others;
        this.empty = empty;
        this.random = random;
        this.relations = new HashSet<>(others.relations());
        encrypted.stream()
                .filter(relation -> empty.contains(relation.database()))
                .forEach(relations::add);
    }

    @Override
    public boolean areNew() {
        return others.areNew();
    }

    @Override
    public Set<RelFileLocator> relations() {
        return Collections.unmodifiableSet(relations);
    }

    @Override
    public Optional<InternalKey> of(RelFileLocator relation) {
        return empty.contains(relation.database())
                ? Optional.of(made.computeIfAbsent(
                        relation, unused -> InternalKey.random(InternalKey.Cipher.AES_128, random)))
                : others.of(relation);
    }

    @Override
    public boolean hasNewAes256() {
        return others.hasNewAes256();
    }

    @Override
    public void close() {
        made.values().forEach(InternalKey::close);
        others.close();
    }
}
