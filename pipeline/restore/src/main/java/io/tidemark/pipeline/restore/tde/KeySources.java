package io.tidemark.pipeline.restore.tde;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Where a restore gets principal keys from.
 *
 * @param origins the providers that the origin's own files name, or those that the configuration puts in their place
 * @param settings the providers in {@code keys.provider}, by name
 * @param providers returns one of these providers
 * @param ofOrigin returns one of the origin's providers, for a principal key that the user has named there
 * @param random makes keys and initialization vectors
 * @param files the scheduler for reading key files
 * @param toCreate the providers at which the restore creates a key before it writes. Their key rings need not exist yet
 * @param dataDirectory that of the origin; null if it is not on this host
 */
public record KeySources(
        PrincipalKeys origins,
        Map<String, KeyProviderSettings> settings,
        Function<String, KeyProvider> providers,
        Function<ProviderFile.Provider, KeyProvider> ofOrigin,
        SecureRandom random,
        Scheduler files,
        Set<String> toCreate,
        @Nullable Path dataDirectory) {
    public KeySources {
        settings = Map.copyOf(settings);
        toCreate = Set.copyOf(toCreate);
    }

    KeySources withOrigins(PrincipalKeys others) {
        return new KeySources(others, settings, providers, ofOrigin, random, files, toCreate, dataDirectory);
    }

    /** Returns the same sources as if all key providers of the origin were lost. */
    public KeySources withoutOrigins() {
        return withOrigins(new PrincipalKeys(provider -> {
            throw new KeysFailed(
                    KeysFailed.Reason.LOST,
                    "pg_tde's key provider \"" + provider.name() + "\" counts as lost",
                    null,
                    null);
        }));
    }

    /** Emits the key files that the origin has now, if they can be read on this host. It may not have archived its last change yet. */
    public Mono<TdeFiles> presentFiles() {
        return Mono.justOrEmpty(dataDirectory)
                .map(directory -> TdeDirectory.read(directory, TdeFiles.Scope.WAL))
                .subscribeOn(files)
                .onErrorComplete(TidemarkException.class);
    }
}
