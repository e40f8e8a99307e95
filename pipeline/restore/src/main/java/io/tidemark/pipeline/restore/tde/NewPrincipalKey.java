package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.config.KeyProviderSettings;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;

/**
 * The principal key with which all keys of a restored server are wrapped, and the provider where pg_tde finds it. Must be
 * closed, to wipe the key.
 *
 * @param named the key that the user has asked for
 * @param options the provider's options as pg_tde writes them
 * @param fetched the key, which belongs to this object
 */
record NewPrincipalKey(KeyChoice.Named named, Options options, FetchedKey fetched) implements AutoCloseable {
    /**
     * How many providers the WAL may add after the backup. More than this are not expected; the record of a further one would
     * be lost.
     */
    private static final int PROVIDERS_TO_COME = 32;

    /**
     * Returns the key, which is given. Fails with {@link UsageError} if pg_tde could not use it, and with {@code KeysFailed} if
     * it cannot be had.
     */
    static NewPrincipalKey fetch(KeyChoice.Named named, KeySources sources) {
        Options options = options(named, sources);
        return new NewPrincipalKey(
                named,
                options,
                await(sources.providers().apply(named.provider()).fetch(KeyReference.named(named.key()))));
    }

    private static Options options(KeyChoice.Named named, KeySources sources) {
        KeyProviderSettings settings = sources.settings().get(named.provider());
        if (settings == null) {
            throw new UsageError(
                    "--principal-key " + named + ": there is no keys.provider." + named.provider(),
                    "there are: " + String.join(", ", sources.settings().keySet()));
        }
        return ProviderForServer.options(settings, named.key(), sources.toCreate());
    }

    /**
     * Returns the global providers, with the provider of this key among them. If it is not there yet, it is added under a new
     * name, and at a place that the providers in the origin's WAL do not need.
     *
     * @param origins empty if the origin has no global providers
     */
    Placed placed(Optional<ProviderFile> origins) {
        ProviderFile file = origins.orElseGet(() -> ProviderFile.read(ByteBuffer.allocate(0)));
        for (Provider provider : file.providers()) {
            if (provider.options().equals(options)) {
                return new Placed(file, provider);
            }
        }
        String name = named.provider();
        for (int i = 2; isTaken(name, file); i++) {
            name = named.provider() + "-" + i;
        }
        ProviderFile roomy = file.withRoom(PROVIDERS_TO_COME);
        Provider provider = new Provider(roomy.unusedGlobalId(), name, options);
        try {
            return new Placed(roomy.with(provider), provider);
        } catch (IllegalArgumentException tooLong) {
            throw new UsageError(
                    "key provider \"" + named.provider() + "\" cannot be one of pg_tde's: " + tooLong.getMessage(),
                    tooLong);
        }
    }

    private static boolean isTaken(String name, ProviderFile file) {
        return file.providers().stream().anyMatch(provider -> provider.name().equals(name));
    }

    /**
     * Returns what a header says about this key.
     *
     * @param database the database whose file has the header
     */
    PrincipalKeyHeader.Info info(long database, Provider provider, Instant now) {
        return new PrincipalKeyHeader.Info(database, provider.id(), named.key(), now);
    }

    @Override
    public void close() {
        fetched.close();
    }

    /** @param file all global providers */
    record Placed(ProviderFile file, Provider provider) {}
}
