package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyWrapper;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.runtime.Site;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Asks for the keys of a cluster past all caches. A running server has its keys in memory, so nothing else shows an outage before its next start. */
record KeyWatch(Site site, ClusterSettings cluster) {
    private static final byte[] NO_SECRET = "tidemark watch".getBytes(StandardCharsets.US_ASCII);

    /** Completes if all keys have come, and fails as the first one that has not. */
    Mono<Void> ask() {
        return Flux.defer(() -> Flux.fromIterable(site.keys().wanted()))
                .transform(inTurn(KeyWatch::ask, 1))
                .then(ofPgTde());
    }

    private static Mono<Void> ask(ConfiguredKeys.WantedKey wanted) {
        KeyWrapper wrapper = wanted.wrapper();
        if (wrapper != null) {
            return Mono.using(
                            () -> SecretBytes.copyOf(NO_SECRET),
                            text -> wrapper.wrap(wanted.key(), text, NO_SECRET),
                            SecretBytes::close)
                    .then();
        }
        // A key ring with several keys that no recipient names is there for pg_tde.
        return wanted.provider()
                .uncached()
                .fetch(wanted.key())
                .doOnNext(FetchedKey::close)
                .onErrorComplete(why -> why instanceof KeysFailed keys && keys.reason() == KeysFailed.Reason.AMBIGUOUS)
                .then();
    }

    /** Asks each provider for one principal key, so that many databases do not mean many requests. */
    private Mono<Void> ofPgTde() {
        Path directory = cluster.dataDirectory();
        if (directory == null || cluster.tde().state() == TdeSettings.State.OFF) {
            return Mono.empty();
        }
        return new TdeDirectory(directory, site.files())
                .read(TdeFiles.Scope.WAL)
                .map(TdeFiles::inUse)
                .flatMapMany(files -> {
                    PrincipalKeys keys = site.principalKeys(cluster, directory)
                            .by(providers -> provider -> providers.of(provider).uncached());
                    return Flux.fromIterable(files.headers().values())
                            .distinct(header -> files.provider(header.info()).map(ProviderFile.Provider::options))
                            .transform(
                                    inTurn(header -> keys.fetch(header, files).doOnNext(FetchedKey::close), 1));
                })
                .then();
    }
}
