package io.tidemark.pipeline.restore.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The records that pg_tde's key providers got after the backup. A certificate may have been renewed since, or a key ring moved, so
 * that only a later record still leads to the keys. They are read when they are first needed, and only as far as needed.
 */
final class LaterProviders {
    private final Flux<Recorded> records;

    LaterProviders(Flux<Recorded> records) {
        this.records = records;
    }

    /** @param owner the database of the provider, or the server for a global one */
    record Recorded(long owner, Provider provider) {}

    /** Returns the different records of one provider, the newest first as far as that is known. */
    Flux<Provider> of(KeyDemands.Place place) {
        return records.filter(
                        one -> one.owner() == place.owner() && one.provider().id() == place.id())
                .map(Recorded::provider)
                .distinct();
    }

    /** Returns the same keys. If a provider does not give a key whose signature is known, its later records are tried. */
    PrincipalKeys behind(PrincipalKeys keys) {
        return keys.by(direct -> provider -> new Tried(provider, direct));
    }

    private final class Tried implements KeyProvider {
        private final Provider provider;
        private final PrincipalKeys.Providers direct;

        Tried(Provider provider, PrincipalKeys.Providers direct) {
            this.provider = provider;
            this.direct = direct;
        }

        @Override
        public String name() {
            return provider.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return Mono.defer(() -> direct.of(provider).fetch(reference))
                    .onErrorResume(KeysFailed.class, why -> later(reference).switchIfEmpty(Mono.error(why)));
        }

        /** Providers of different databases may have the same number and name, so the key must prove itself. */
        private Mono<FetchedKey> later(KeyReference reference) {
            if (reference.proof() == null && reference.check() == null) {
                return Mono.empty();
            }
            return records.map(Recorded::provider)
                    .filter(other -> other.id() == provider.id()
                            && other.name().equals(provider.name())
                            && !other.equals(provider))
                    .distinct()
                    .transform(inTurn(
                            other -> Mono.defer(() -> direct.of(other).fetch(reference))
                                    .onErrorComplete(KeysFailed.class),
                            1))
                    .filter(key -> reference.check() == null
                            ? reference.isProvenBy(key.bytes())
                            : key.check().equals(reference.check()))
                    .next()
                    .doOnDiscard(FetchedKey.class, FetchedKey::close);
        }
    }
}
