package io.tidemark.pipeline.keys.tde;

import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/**
 * Fetches pg_tde's principal keys. pg_tde's own provider files say where they are, unless the configuration overrides that.
 *
 * <p>Each key is checked against the header that it has signed. So an outage, a wrong key and a missing key give different
 * errors.
 */
public final class PrincipalKeys {
    private final Providers providers;
    private final Providers recorded;
    private final Map<String, String> standIns;

    /** Returns a client for one of pg_tde's key providers. */
    @FunctionalInterface
    public interface Providers {
        /**
         * Does not contact the provider yet.
         *
         * @throws KeysFailed if the provider cannot be used from here
         * @throws UsageError if the configuration is wrong
         */
        KeyProvider of(ProviderFile.Provider provider);
    }

    public PrincipalKeys(Providers providers) {
        this(providers, providers, Map.of());
    }

    /**
     * @param recorded the providers as pg_tde's own records describe them
     * @param standIns the names of our providers that {@code providers} uses instead, by the names of pg_tde's
     */
    public PrincipalKeys(Providers providers, Providers recorded, Map<String, String> standIns) {
        this.providers = providers;
        this.recorded = recorded;
        this.standIns = Map.copyOf(standIns);
    }

    /** Returns the keys as a server on this host gets them. It knows nothing of Tidemark's configuration. */
    public PrincipalKeys asRecorded() {
        return new PrincipalKeys(provider -> new OfServer(recorded.of(provider)));
    }

    private record OfServer(KeyProvider provider) implements KeyProvider {
        @Override
        public String name() {
            return provider.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return provider.fetch(reference).map(FetchedKey::asPgTdeGetsIt);
        }
    }

    /** Returns the name of the provider in {@code keys.provider} that is used in the place of one of pg_tde's. */
    public Optional<String> standInFor(ProviderFile.Provider provider) {
        return Optional.ofNullable(standIns.get(provider.name()));
    }

    /**
     * Returns the same keys, fetched through other providers.
     *
     * @param way changes the current providers
     */
    public PrincipalKeys by(UnaryOperator<Providers> way) {
        return new PrincipalKeys(way.apply(providers), recorded, standIns);
    }

    /**
     * Returns the same keys for a caller that can continue without a key. Normally, a file with wrong permissions or an
     * incomplete certificate is reported as an error in the configuration. Here it counts as an unavailable key, because a
     * certificate may just be being renewed.
     */
    public PrincipalKeys orNone() {
        return new PrincipalKeys(
                provider -> new Lenient(providers.of(provider)),
                provider -> new Lenient(recorded.of(provider)),
                standIns);
    }

    private record Lenient(KeyProvider provider) implements KeyProvider {
        @Override
        public String name() {
            return provider.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return Mono.defer(() -> provider.fetch(reference))
                    .onErrorMap(
                            UsageError.class,
                            fault -> new KeysFailed(
                                    Reason.DENIED,
                                    String.valueOf(fault.getMessage()),
                                    fault.hint().orElse(null),
                                    fault));
        }
    }

    /** Checks whether a key has signed a header. */
    private record Signature(PrincipalKeyHeader header) implements KeyReference.Proof {
        @Override
        public boolean isMetBy(SecretBytes key) {
            try {
                header.verify(key);
                return true;
            } catch (KeyMismatch another) {
                return false;
            }
        }
    }

    /**
     * Returns the key that has signed a header.
     *
     * @param files say where the key is
     * @return given; fails with {@link KeysFailed}, with the reason {@link Reason#WRONG} if another key was found
     */
    public Mono<FetchedKey> fetch(PrincipalKeyHeader header, TdeFiles files) {
        return Mono.defer(() -> provider(header.info(), files)
                        .fetch(KeyReference.named(header.info().name()).withProof(new Signature(header))))
                .map(key -> verified(header, key));
    }

    /**
     * Returns the key that has signed a header, but finds it by its name alone, as pg_tde does. This fails if the provider has
     * several keys of that name, which Vault never has.
     *
     * @param files say where the key is
     * @return as {@link #fetch}
     */
    public Mono<FetchedKey> fetchByName(PrincipalKeyHeader header, TdeFiles files) {
        return Mono.defer(() -> files.provider(header.info())
                        .filter(one -> one.options() instanceof ProviderFile.VaultOptions)
                        .isPresent()
                ? fetch(header, files)
                : fetchUnverified(header.info(), files).map(key -> verified(header, key)));
    }

    /**
     * Returns the key that replay will fetch by this name. There is no header to check it against.
     *
     * @param files say where the key is
     * @return as {@link #fetch}; fails with {@link Reason#UNNAMED} if the server has the key, but does not tell its name
     */
    public Mono<FetchedKey> fetchUnverified(PrincipalKeyHeader.Info named, TdeFiles files) {
        return Mono.defer(() -> provider(named, files).fetch(KeyReference.named(named.name())));
    }

    /**
     * Returns a key of one of pg_tde's providers.
     *
     * @return as {@link #fetch(PrincipalKeyHeader, TdeFiles)}
     */
    public Mono<FetchedKey> fetch(ProviderFile.Provider provider, KeyReference key) {
        return Mono.defer(() -> providers.of(provider).fetch(key));
    }

    /**
     * Returns the key that has signed a header, from this provider. It is found by its name, as pg_tde does. The signature decides
     * only where the provider does not tell the names of its keys, in a key ring, and in Vault, where the path depends on the version of pg_tde.
     *
     * @return as {@link #fetch(PrincipalKeyHeader, TdeFiles)}
     */
    public Mono<FetchedKey> fetch(ProviderFile.Provider provider, PrincipalKeyHeader header) {
        KeyReference named = KeyReference.named(header.info().name());
        Mono<FetchedKey> proven = fetch(provider, named.withProof(new Signature(header)));
        return (provider.options() instanceof ProviderFile.FileOptions
                                || provider.options() instanceof ProviderFile.VaultOptions
                        ? proven
                        : fetch(provider, named)
                                .onErrorResume(
                                        KeysFailed.class,
                                        why -> why.reason() == Reason.UNNAMED ? proven : Mono.error(why)))
                .map(key -> verified(header, key));
    }

    /** Returns the client for one of pg_tde's providers, as {@link Providers#of} does. */
    public KeyProvider client(ProviderFile.Provider provider) {
        return providers.of(provider);
    }

    private KeyProvider provider(PrincipalKeyHeader.Info info, TdeFiles files) {
        ProviderFile.Provider provider = files.provider(info).orElseThrow(() -> undescribed(info, files));
        return providers.of(provider);
    }

    /** Returns the failure for a key whose provider is in none of the files. */
    public static KeysFailed undescribed(PrincipalKeyHeader.Info info, TdeFiles files) {
        Optional<String> unknown = files.providers(TdeFiles.providerOwner(info)).stream()
                .flatMap(file -> file.faults().stream().flatMap(fault -> file.ofUnknownType(fault).stream()))
                .findFirst();
        if (unknown.isPresent()) {
            return new KeysFailed(
                    Reason.UNUSABLE,
                    "principal key \"" + info.name() + "\" cannot be fetched: " + unknown.get(),
                    KeyDamage.KNOWN_PROVIDERS,
                    null);
        }
        String damage = files.providers(TdeFiles.providerOwner(info)).stream()
                .flatMap(file -> file.faults().stream())
                .map(fault -> "; " + TdeFiles.providersName(TdeFiles.providerOwner(info)) + " is damaged: "
                        + fault.getMessage())
                .collect(Collectors.joining());
        return new KeysFailed(
                Reason.ABSENT,
                "principal key \"" + info.name() + "\" is at provider " + info.provider()
                        + ", which no provider file of pg_tde describes" + damage,
                "is " + TdeFiles.DIRECTORY + "/ complete?",
                null);
    }

    private static FetchedKey verified(PrincipalKeyHeader header, FetchedKey key) {
        try {
            header.verify(key.bytes());
            return key;
        } catch (KeyMismatch mismatch) {
            key.close();
            throw new KeysFailed(
                    Reason.WRONG,
                    "principal key \"" + header.info().name() + "\" was found, with check value " + key.check()
                            + ", but it is not the one that wrapped pg_tde's keys",
                    "was the key renewed at its provider under the same name? pg_tde finds keys by name and would fail"
                            + " at its next start too",
                    mismatch);
        }
    }
}
