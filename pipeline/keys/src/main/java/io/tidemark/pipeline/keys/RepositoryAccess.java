package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Keyring;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects.DamageWitness;
import io.tidemark.pipeline.repository.catalog.sealed.WalDecryption;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Opens repositories: first the marker and the names in {@code keys/}, then the valid generation of the keyset. */
public final class RepositoryAccess {
    private final KeysetAccess keys;
    private final Scheduler cpu;
    private final Supplier<WalDecryption> decryption;
    private final Function<String, DamageWitness> witnesses;

    /** @param cpu decrypts and decompresses what is read from the repositories */
    public RepositoryAccess(KeysetAccess keys, Scheduler cpu) {
        this(keys, cpu, () -> WalDecryption.WITHOUT_KEYS);
    }

    /** @param decryption called once for each repository that is opened */
    public RepositoryAccess(KeysetAccess keys, Scheduler cpu, Supplier<WalDecryption> decryption) {
        this(keys, cpu, decryption, name -> DamageWitness.NOBODY);
    }

    private RepositoryAccess(
            KeysetAccess keys,
            Scheduler cpu,
            Supplier<WalDecryption> decryption,
            Function<String, DamageWitness> witnesses) {
        this.witnesses = witnesses;
        this.decryption = decryption;
        this.keys = keys;
        this.cpu = cpu;
    }

    /** Returns the same access for repositories with another root than the configured one. */
    public RepositoryAccess withRoot(RootExpectation root) {
        return new RepositoryAccess(keys.withRoot(root), cpu, decryption, witnesses);
    }

    /** @param others makes a witness for each repository that is opened, by its name */
    public RepositoryAccess witnessedBy(Function<String, DamageWitness> others) {
        return new RepositoryAccess(keys, cpu, decryption, others);
    }

    /**
     * Opens the repository. The subscriber closes it. Fails as {@link #marker} and {@link KeysetAccess#open}.
     *
     * @param store begins at the cluster's root
     */
    public Mono<Repository> open(String name, Requirement requirement, ObjectStore store) {
        // If both requests fail, the user gets the error about tidemark.json, because it has the better hint.
        return Mono.zip(marker(store), keys.numbers(store).materialize())
                .flatMap(both -> keys.open(
                                store, both.getT1(), Mono.just(both.getT2()).dematerialize())
                        .map(keyset -> repository(
                                name,
                                requirement,
                                store,
                                both.getT1(),
                                new RepositoryKeyring(keys, store, both.getT1(), keyset))));
    }

    /** Does the same for a repository that is being filled, and gets this marker when it is complete. */
    public Mono<Repository> open(String name, Requirement requirement, ObjectStore store, RepositoryMarker marker) {
        return RepositoryKeyring.open(keys, store, marker)
                .map(keyring -> repository(name, requirement, store, marker, keyring));
    }

    /**
     * Opens the repository with three small reads and without a listing, if this host has used it in the last hours and the
     * keyset was not rotated since. For commands that run once for each segment.
     */
    public Mono<Repository> openRemembered(String name, Requirement requirement, ObjectStore store) {
        return marker(store)
                .flatMap(marker -> RepositoryKeyring.openRemembered(keys, store, marker)
                        .map(keyring -> repository(name, requirement, store, marker, keyring)));
    }

    /** See {@link KeptKeyset}. */
    Mono<Repository> openAgain(Repository old, int generation, ByteBuffer text) {
        return keys.openAgain(old.store(), old.marker(), generation, text)
                .map(keyset -> repository(
                        old.name(),
                        old.requirement(),
                        old.store(),
                        old.marker(),
                        new RepositoryKeyring(keys, old.store(), old.marker(), keyset)));
    }

    private Repository repository(
            String name, Requirement requirement, ObjectStore store, RepositoryMarker marker, Keyring keyring) {
        return new Repository(
                name,
                requirement,
                store,
                marker,
                keyring,
                new SealedObjects(store, marker.cluster(), keyring, cpu)
                        .with(decryption.get())
                        .witnessedBy(witnesses.apply(name)));
    }

    /**
     * Reads the marker of a repository. Fails with {@link StoreFailed} if there is none, with {@link IntegrityFailed} if it has
     * another format, and as the store fails.
     */
    public static Mono<RepositoryMarker> marker(ObjectStore store) {
        return SmallObject.read(store, ObjectNames.MARKER, RepositoryMarker.MAX_BYTES)
                .map(RepositoryMarker::parse)
                .onErrorResume(
                        ObjectMissing.class,
                        missing -> RepositoryOrigin.<RepositoryMarker>refuseUnfinished(store)
                                .onErrorComplete(StoreException.class)
                                .switchIfEmpty(KeysetSpares.hasAnyKeyset(store)
                                        .flatMap(hasKeyset -> Mono.error(new StoreFailed(
                                                "no repository in " + store.location() + ": it has no tidemark.json",
                                                hasKeyset
                                                        ? "its other objects are there, so something has deleted this one. `tidemark init`, with the same --set options, puts it back"
                                                        : "check that the place is right and mounted. The last part of its path is the cluster's name, as the recovery"
                                                                + " sheet has it. Only if the repository is new, `tidemark init` makes it",
                                                missing)))))
                .onErrorMap(
                        IllegalArgumentException.class,
                        refused -> new IntegrityFailed(
                                "no repository that can be used in " + store.location() + ": " + refused.getMessage(),
                                refused));
    }
}
