package io.tidemark.pipeline.daemon.service;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.daemon.StatusReport;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.runtime.Site;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Fetches keys from their servers before any call needs them. A standby that streams makes no call, so its daemon would have no key for a failover
 * during an outage. Without the principal key, its new timeline would also be archived under pg_tde's encryption, and be lost with the KMS. Failures
 * are left to the calls that meet them.
 */
public final class KeysAhead {
    private static final Duration AFTER_A_FAILURE = Duration.ofSeconds(30);

    /** Another node may have rotated to a new repository key meanwhile. */
    private static final Duration BETWEEN_OPENINGS = Duration.ofMinutes(10);

    /** A standby replays a rotation of pg_tde without a call. A key that is in memory costs no request. */
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(10);

    /** The cache has room for twice as many. */
    private static final int MOST_PRINCIPAL_KEYS = 32;

    private KeysAhead() {}

    public static Disposable start(Site site) {
        Configuration configuration = site.configuration();
        Disposable.Composite all = Disposables.composite();
        for (ClusterSettings cluster : configuration.keys().cache().isOff()
                ? List.<ClusterSettings>of()
                : configuration.clusters().values()) {
            if (configuration.keys().needsAServer()) {
                // An opening fetches exactly the key that the keyset names.
                configuration
                        .repositories(List.of())
                        .forEach(repository -> all.add(again(
                                site,
                                Mono.defer(() -> site.archive(cluster, repository)
                                        .use(opened -> Mono.just(BETWEEN_OPENINGS))))));
            }
            Path data = cluster.dataDirectory();
            if (data != null && cluster.tde().state() != TdeSettings.State.OFF) {
                all.add(again(site, principalKeys(site, cluster, data).thenReturn(BETWEEN_LOOKS)));
            }
        }
        return all;
    }

    /** @param step emits the pause after it */
    private static Disposable again(Site site, Mono<Duration> step) {
        return step.subscribeOn(site.files())
                .onErrorReturn(AFTER_A_FAILURE)
                .flatMap(pause -> Mono.delay(pause, site.files()))
                .repeat()
                .subscribe(paused -> {}, threadsHaveEnded -> {});
    }

    /** The key of the WAL comes first. */
    private static Mono<Void> principalKeys(Site site, ClusterSettings cluster, Path data) {
        return Mono.fromCallable(() -> Files.isDirectory(data.resolve(TdeFiles.DIRECTORY)))
                .filter(hasPgTde -> hasPgTde)
                .flatMap(hasPgTde -> new TdeDirectory(data, site.files()).read(TdeFiles.Scope.WAL))
                .map(TdeFiles::inUse)
                .flatMapMany(files -> Flux.fromIterable(files.headers().values())
                        .filter(header -> files.provider(header.info())
                                .filter(provider -> !(provider.options() instanceof ProviderFile.FileOptions))
                                .isPresent())
                        .distinct(header -> List.of(header.info().name(), files.provider(header.info())))
                        .take(MOST_PRINCIPAL_KEYS)
                        .transform(inTurn(
                                header -> site.principalKeys(cluster, data)
                                        .fetch(header, files)
                                        .doOnNext(FetchedKey::close),
                                1)))
                .then();
    }

    /** Returns the part of {@code daemon status} that says which keys would outlast an outage. */
    public static StatusReport.Status status(ConfiguredKeys keys) {
        return new Held(new InMemory(keys.holdsKeyOfServer(), keys.holdsKeyOfPgTde()));
    }

    private record InMemory(boolean repositoryKey, boolean principalKey) {}

    private record Held(InMemory keysInMemory) implements StatusReport.Status {
        @Override
        public List<String> text() {
            List<String> held = new ArrayList<>();
            if (keysInMemory.repositoryKey()) {
                held.add("the repository key");
            }
            if (keysInMemory.principalKey()) {
                held.add("pg_tde's principal key");
            }
            return held.isEmpty()
                    ? List.of()
                    : List.of("keys of the KMS  in memory, for an outage: " + String.join(" and ", held));
        }

        @Override
        public Record json() {
            return this;
        }
    }
}
