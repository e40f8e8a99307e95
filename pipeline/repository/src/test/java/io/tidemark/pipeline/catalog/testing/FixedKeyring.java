package io.tidemark.pipeline.catalog.testing;

import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.crypto.seal.SealingKey;
import io.tidemark.pipeline.catalog.sealed.Keyring;
import reactor.core.publisher.Mono;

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
