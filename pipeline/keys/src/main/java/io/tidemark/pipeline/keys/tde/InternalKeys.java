package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.crypto.tde.wal.WalEncryptionRange.Encryption;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The internal keys of one server, opened: those of its WAL, and those of the requested relations. Closing this wipes all of
 * them.
 */
public final class InternalKeys implements AutoCloseable {
    private final WalRangeTable wal;
    private final Map<RelFileLocator, InternalKey> relations;

    /** @param wal given, like {@code relations} */
    public InternalKeys(WalRangeTable wal, Map<RelFileLocator, InternalKey> relations) {
        this.wal = wal;
        this.relations = new HashMap<>(relations);
    }

    /** Returns an object without keys. */
    public static InternalKeys none() {
        return new InternalKeys(WalRangeTable.of(List.of()), Map.of());
    }

    /** Returns the ranges of WAL with their keys, lent until this is closed. */
    public WalRangeTable wal() {
        return wal;
    }

    /** Returns the key of a relation, lent until this is closed; empty if the relation is not encrypted. */
    public Optional<InternalKey> relation(RelFileLocator relation) {
        return Optional.ofNullable(relations.get(relation));
    }

    /** Returns the relations that have a key. */
    public Set<RelFileLocator> relations() {
        return Collections.unmodifiableSet(relations.keySet());
    }

    /** Wipes the keys of all other relations. */
    public void retain(Set<RelFileLocator> needed) {
        relations.entrySet().removeIf(relation -> {
            boolean other = !needed.contains(relation.getKey());
            if (other) {
                relation.getValue().close();
            }
            return other;
        });
    }

    /**
     * Returns the names of a server's key files that contain other internal keys than these. Those keys can be opened only with
     * their principal keys.
     */
    public SortedSet<String> missingOf(TdeFiles files) {
        SortedSet<String> missing = new TreeSet<>();
        files.walKeys().ifPresent(file -> {
            if (WalRangeTable.locked(file).ranges().stream().anyMatch(this::isMissing)) {
                missing.add(TdeFiles.WAL_KEYS);
            }
        });
        for (long database : files.databases()) {
            files.relationKeys(database).ifPresent(file -> {
                if (file.entries().stream()
                        .anyMatch(entry -> !relations.containsKey(
                                new RelFileLocator(entry.tablespace(), database, entry.relation())))) {
                    missing.add(TdeFiles.relationKeysName(database));
                }
            });
        }
        return missing;
    }

    private boolean isMissing(WalEncryptionRange locked) {
        return locked.encryption() == Encryption.ENCRYPTED
                && wal.at(locked.start())
                        .filter(range -> range.start().equals(locked.start()) && range.key() != null)
                        .isEmpty();
    }

    @Override
    public void close() {
        wal.close();
        relations.values().forEach(InternalKey::close);
    }

    @Override
    public String toString() {
        return "InternalKeys[" + wal.ranges().size() + " ranges of WAL, " + relations.size() + " relations]";
    }
}
