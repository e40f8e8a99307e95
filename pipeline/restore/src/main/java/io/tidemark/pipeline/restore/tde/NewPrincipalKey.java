package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.restore.request.KeyChoice;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    static NewPrincipalKey fetch(KeyChoice.Named named, KeySources sources, TdeFiles origin) {
        Path ring = named.ring();
        if (ring != null) {
            return new NewPrincipalKey(
                    named,
                    new ProviderFile.FileOptions(ring.toString()),
                    await(new FileKeyProvider(named.provider(), ring, sources.files())
                            .fetch(KeyReference.named(named.key()))));
        }
        KeyReference key = KeyReference.named(named.key());
        KeyProviderSettings settings = sources.settings().get(named.provider());
        if (settings == null) {
            ProviderFile.Provider own = ofOrigin(named, sources, origin);
            ProviderForServer.requireName(own, named.key());
            return new NewPrincipalKey(
                    named, own.options(), await(sources.ofOrigin().apply(own).fetch(key)));
        }
        Options options = ProviderForServer.options(settings, named.key(), sources.toCreate());
        return new NewPrincipalKey(
                named,
                options,
                await(sources.providers().apply(named.provider()).fetch(key)));
    }

    /** The origin's present record comes first, because it may name a newer certificate than the backup's. */
    private static ProviderFile.Provider ofOrigin(KeyChoice.Named named, KeySources sources, TdeFiles origin) {
        List<ProviderFile.Provider> global = Stream.concat(
                        awaitOptional(sources.presentFiles()).stream(), Stream.of(origin))
                .flatMap(files -> files.providers(PrincipalKeyHeader.Info.SERVER).stream())
                .flatMap(file -> file.providers().stream())
                .toList();
        ProviderFile.Provider own = global.stream()
                .filter(provider -> provider.name().equals(named.provider()))
                .findFirst()
                .orElseThrow(() -> new UsageError(
                        "--principal-key " + named + ": there is no keys.provider." + named.provider()
                                + ", and pg_tde has no global provider of that name",
                        "there are: "
                                + Stream.concat(
                                                sources.settings().keySet().stream(),
                                                global.stream().map(ProviderFile.Provider::name))
                                        .distinct()
                                        .collect(Collectors.joining(", "))));
        if (!TdeFiles.canServeACopy(own, sources.dataDirectory())) {
            throw new UsageError(
                    "--principal-key " + named + ": pg_tde's provider \"" + own.name()
                            + "\" has its files in the origin's data directory",
                    "name a provider of keys.provider; for a new key ring, add --set keys.provider.PROVIDER.file=/PATH/keyring");
        }
        return own;
    }

    @Override
    public void close() {
        fetched.close();
    }
}
