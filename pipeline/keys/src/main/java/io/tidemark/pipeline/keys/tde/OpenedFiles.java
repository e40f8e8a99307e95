package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of opening a server's key files. Closing it wipes the keys.
 *
 * @param keys the keys that could be opened. The ranges of WAL are always there; without keys they only say what is encrypted.
 * @param principals the principal key that each file needs, by the file's name
 * @param closed the reasons why files could not be opened, by the file's name
 * @param damage parts of the files that cannot be opened with any key
 */
public record OpenedFiles(
        InternalKeys keys,
        Map<String, PrincipalKeyUse> principals,
        Map<String, KeysFailed> closed,
        List<KeyDamage> damage)
        implements AutoCloseable {
    public OpenedFiles {
        principals = Map.copyOf(principals);
        closed = Map.copyOf(closed);
        damage = List.copyOf(damage);
    }

    public OpenedFiles(InternalKeys keys, Map<String, PrincipalKeyUse> principals, Map<String, KeysFailed> closed) {
        this(keys, principals, closed, List.of());
    }

    /**
     * Returns why a relation may have no key among {@link #keys}, although its pages look encrypted: its own entry is damaged,
     * or an entry of its database that no longer says which relation it belongs to.
     */
    public Optional<KeysFailed> damaged(RelFileLocator relation) {
        String file = TdeFileName.relationKeys(relation.database());
        Optional<KeyDamage> own =
                damage.stream().filter(one -> relation.equals(one.relation())).findFirst();
        return own.or(() ->
                        damage.stream().filter(one -> one.file().equals(file)).findFirst())
                .map(KeyDamage::asMissingKey);
    }

    /** Returns the damage in the entry of exactly this relation. */
    public Optional<TidemarkException> damageOf(RelFileLocator relation) {
        return damage.stream()
                .filter(one -> relation.equals(one.relation()))
                .findFirst()
                .map(KeyDamage::why);
    }

    /** Returns the damage in one file. */
    public List<KeyDamage> damageIn(String file) {
        return damage.stream().filter(one -> one.file().equals(file)).toList();
    }

    /** Returns why the keys of WAL are missing; empty if they are there, or if the server has none. */
    public Optional<KeysFailed> walClosed() {
        return Optional.ofNullable(closed.get(TdeFiles.WAL_KEYS));
    }

    /** Returns why the keys of a database's relations are missing. */
    public Optional<KeysFailed> databaseClosed(long database) {
        return Optional.ofNullable(closed.get(TdeFileName.relationKeys(database)));
    }

    @Override
    public void close() {
        keys.close();
    }
}
