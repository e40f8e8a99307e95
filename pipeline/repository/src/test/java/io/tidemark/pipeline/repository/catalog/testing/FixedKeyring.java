package io.tidemark.pipeline.repository.catalog.testing;

import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.sealed.Keyring;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.sinks.ObjectStore;
import java.time.Instant;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * A keyring whose keys never change.
 *
 * @param closing called by {@link #close}
 */
public record FixedKeyring(SealingKeyset keyset, KeysetDerivations derivations, Runnable closing) implements Keyring {

    /** Closes the keys when it is closed. */
    public static FixedKeyring owning(SealingKeyset keyset, String cluster) {
        KeysetDerivations derivations = keyset.derive(cluster);
        return new FixedKeyring(keyset, derivations, () -> {
            derivations.close();
            keyset.close();
        });
    }

    /** Returns a keyring that does not close the keys, so that several repositories can share them. */
    public static FixedKeyring lent(SealingKeyset keyset, KeysetDerivations derivations) {
        return new FixedKeyring(keyset, derivations, () -> {});
    }

    /** Returns a required repository with these keys, as commands open it. */
    public Repository repository(String name, ObjectStore store, String cluster, Instant created, Scheduler cpu) {
        return new Repository(
                name,
                Requirement.REQUIRED,
                store,
                RepositoryMarker.of(cluster, "0".repeat(32), created),
                this,
                new SealedObjects(store, cluster, this, cpu));
    }

    @Override
    public int generation() {
        return 1;
    }

    @Override
    public SealingKey sealing() {
        return keyset.primary();
    }

    @Override
    public Mono<SealingKeyset> refresh() {
        return Mono.just(keyset);
    }

    @Override
    public void close() {
        closing.run();
    }
}
