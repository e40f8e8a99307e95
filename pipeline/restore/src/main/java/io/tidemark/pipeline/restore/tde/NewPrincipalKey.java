package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.pipeline.config.KeyProviderSettings;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.nio.file.Path;

/**
 * A principal key that takes the place of one of the origin's, and the provider where pg_tde finds it. Must be
 * closed, to wipe the key.
 *
 * @param named the key that the user has asked for
 * @param options the provider's options as pg_tde writes them
 * @param fetched the key, which belongs to this object
 */
record NewPrincipalKey(KeyChoice.Named named, Options options, FetchedKey fetched) implements AutoCloseable {
    /**
     * Returns the key, which is given. Fails with {@link UsageError} if pg_tde could not use it, and with {@code KeysFailed} if
     * it cannot be had.
     */
    static NewPrincipalKey fetch(KeyChoice.Named named, KeySources sources) {
        Path ring = named.ring();
        if (ring != null) {
            return new NewPrincipalKey(
                    named,
                    new ProviderFile.FileOptions(ring.toString()),
                    await(new FileKeyProvider(named.provider(), ring, sources.files())
                            .fetch(KeyReference.named(named.key()))));
        }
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

    @Override
    public void close() {
        fetched.close();
    }
}
