package io.tidemark.pipeline.keys;

import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.sealed.Keyring;
import io.tidemark.sinks.ObjectStore;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import reactor.core.publisher.Mono;

/** The keys of one repository. They can be refreshed if an object needs a newer key. */
public final class RepositoryKeyring implements Keyring {
    private final KeysetAccess access;
    private final ObjectStore store;
    private final RepositoryMarker marker;
    // The last one is in use. Older ones stay open until the end, because others may still read with their keys.
    private final CopyOnWriteArrayList<OpenedKeyset> opened;

    /** Set by each refresh, which comes before any object is called foreign. */
    private volatile boolean newestIsClosed;

    private volatile boolean newestIsLost;

    RepositoryKeyring(KeysetAccess access, ObjectStore store, RepositoryMarker marker, OpenedKeyset first) {
        this.access = access;
        this.store = store;
        this.marker = marker;
        this.opened = new CopyOnWriteArrayList<>(List.of(first));
    }

    /** Opens the keyset. Fails as {@link KeysetAccess#open}. The subscriber closes the keyring. */
    public static Mono<RepositoryKeyring> open(KeysetAccess access, ObjectStore store, RepositoryMarker marker) {
        return access.open(store, marker).map(first -> new RepositoryKeyring(access, store, marker, first));
    }

    /** Returns the keyring of a repository that {@link RepositoryAccess} has opened. */
    public static RepositoryKeyring of(Repository repository) {
        return (RepositoryKeyring) repository.keyring();
    }

    /** Opens the keyset without a listing, if {@link KeysetAccess#openRemembered} allows it. */
    static Mono<RepositoryKeyring> openRemembered(KeysetAccess access, ObjectStore store, RepositoryMarker marker) {
        return access.openRemembered(store, marker).map(first -> new RepositoryKeyring(access, store, marker, first));
    }

    @Override
    public SealingKeyset keyset() {
        return current().keyset();
    }

    @Override
    public int generation() {
        return current().generation().number();
    }

    @Override
    public KeysetDerivations derivations() {
        return opened.get(0).derivations();
    }

    @Override
    public SealingKey sealing() {
        return current().sealing();
    }

    /** Returns the higher generations that are not valid. */
    public List<GenerationProblem> problems() {
        return current().problems();
    }

    /** Returns the generation in use. */
    public OpenedKeyset current() {
        return opened.get(opened.size() - 1);
    }

    @Override
    public boolean isComplete() {
        return !newestIsClosed && !newestIsLost && current().remembered() <= generation();
    }

    @Override
    public Mono<SealingKeyset> refresh() {
        return access.open(store, marker)
                .map(this::take)
                .delayUntil(
                        keyset -> access.spares(store).hasAbove(generation()).doOnNext(above -> newestIsLost = above));
    }

    @Override
    public void close() {
        opened.forEach(OpenedKeyset::close);
    }

    // Synchronized, because two readers may refresh at the same time, and the older answer may come last.
    private synchronized SealingKeyset take(OpenedKeyset fresh) {
        newestIsClosed = !fresh.problems().isEmpty();
        if (fresh.generation().number() > generation()) {
            opened.add(fresh);
        } else {
            fresh.close();
        }
        return keyset();
    }
}
