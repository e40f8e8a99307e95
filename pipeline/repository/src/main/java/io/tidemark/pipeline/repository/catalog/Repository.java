package io.tidemark.pipeline.repository.catalog;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.sealed.Keyring;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.DiskSpace;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;

/**
 * An opened repository: the root of one cluster in one store. Its marker has been read, and a keyset has been opened with the
 * cluster's uuid. Safe for use by several threads. Closing it wipes its keys.
 */
public final class Repository implements AutoCloseable {
    private final String name;
    private final Requirement requirement;
    private final ObjectStore store;
    private final RepositoryMarker marker;
    private final Keyring keyring;
    private final SealedObjects objects;

    /** @param keyring owned by the repository from now on */
    public Repository(
            String name,
            Requirement requirement,
            ObjectStore store,
            RepositoryMarker marker,
            Keyring keyring,
            SealedObjects objects) {
        this.name = name;
        this.requirement = requirement;
        this.store = store;
        this.marker = marker;
        this.keyring = keyring;
        this.objects = objects;
    }

    /** Returns the name in the configuration. */
    public String name() {
        return name;
    }

    public Requirement requirement() {
        return requirement;
    }

    public ObjectStore store() {
        return store;
    }

    /** Asks how much space its disk has left; -1 if that is not known. Waits. */
    public long freeBytes() {
        return awaitOptional(store.space().onErrorComplete(StoreException.class))
                .map(DiskSpace::freeBytes)
                .orElse(-1L);
    }

    public RepositoryMarker marker() {
        return marker;
    }

    public Keyring keyring() {
        return keyring;
    }

    /** Returns the newest keyset read so far. */
    public SealingKeyset keyset() {
        return keyring.keyset();
    }

    public KeysetDerivations derivations() {
        return keyring.derivations();
    }

    public SealedObjects objects() {
        return objects;
    }

    /** Returns the same open repository, whose readers tell nobody of damage. Only one of the two is closed. */
    public Repository withoutWitness() {
        return new Repository(
                name, requirement, store, marker, keyring, objects.witnessedBy(SealedObjects.DamageWitness.NOBODY));
    }

    /** Returns the same open repository with another way to its objects. Only one of the two is closed. */
    public Repository through(SealedObjects other) {
        return new Repository(name, requirement, other.store(), marker, keyring, other);
    }

    @Override
    public void close() {
        keyring.close();
    }

    /** Returns a text for messages: {@code repository "paris" (/var/lib/tidemark/prod)}. */
    @Override
    public String toString() {
        return "repository \"" + name + "\" (" + store.location() + ")";
    }
}
