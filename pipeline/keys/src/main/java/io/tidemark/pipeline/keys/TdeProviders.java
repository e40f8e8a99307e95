package io.tidemark.pipeline.keys;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.KmipOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.VaultOptions;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.vault.VaultSettings;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Gives access to the key providers of a pg_tde server. The configuration or the command line can replace each of them.
 * Otherwise the settings in pg_tde's own provider file are used, with paths relative to the data directory.
 */
public final class TdeProviders {
    private static final KmipServerSettings.Waits WAITS =
            new KmipServerSettings.Waits(Duration.ofSeconds(5), Duration.ofSeconds(15), Duration.ofSeconds(30));

    private final StandIns standIns;
    private final ConfiguredKeys keys;
    private final KeyServers servers;
    private final @Nullable Path dataDirectory;
    private final Scheduler files;

    /**
     * What is used instead of pg_tde's providers.
     *
     * @param keyring for every file provider that {@code keyrings} does not name; null for none
     * @param keyrings key rings by the names of pg_tde's providers of any kind
     * @param providers our providers by the names of pg_tde's
     */
    public record StandIns(@Nullable Path keyring, Map<String, Path> keyrings, Map<String, String> providers) {
        public StandIns {
            keyrings = Map.copyOf(keyrings);
            providers = Map.copyOf(providers);
        }

        public static StandIns of(Map<String, String> providers) {
            return new StandIns(null, Map.of(), providers);
        }
    }

    /** @param dataDirectory null if it is not on this host. Then relative paths cannot be used */
    public TdeProviders(
            StandIns standIns, ConfiguredKeys keys, KeyServers servers, @Nullable Path dataDirectory, Scheduler files) {
        this.standIns = standIns;
        this.keys = keys;
        this.servers = servers;
        this.dataDirectory = dataDirectory;
        this.files = files;
    }

    /** @throws KeysFailed if the provider's settings cannot be used on this host */
    public KeyProvider of(ProviderFile.Provider provider) {
        Path keyring = standIns.keyrings().get(provider.name());
        if (keyring != null) {
            return new FileKeyProvider(provider.name(), keyring, files, dataDirectory);
        }
        String ours = standIns.providers().get(provider.name());
        if (ours != null) {
            return keys.providerOfServer(ours, dataDirectory);
        }
        if (provider.options() instanceof FileOptions options) {
            Path instead = standIns.keyring();
            return new FileKeyProvider(
                    provider.name(), instead == null ? path(provider, options.path()) : instead, files, dataDirectory);
        }
        return servers.ofPgTde(settings(provider), keys.cache());
    }

    /** Returns pg_tde's own record of a provider as settings of ours. */
    public KeyProviderSettings settings(ProviderFile.Provider provider) {
        ProviderFile.Options options = provider.options();
        return switch (options.type()) {
            case FILE ->
                new KeyProviderSettings.FromFile(provider.name(), path(provider, ((FileOptions) options).path()));
            case VAULT_V2 -> vault(provider, (VaultOptions) options);
            case KMIP -> kmip(provider, (KmipOptions) options);
        };
    }

    VaultSettings vault(ProviderFile.Provider provider, VaultOptions options) {
        String trust = options.caPath();
        try {
            return new VaultSettings(
                    provider.name(),
                    URI.create(options.url().replaceAll("/+$", "")),
                    options.mountPath().replaceAll("^/+|/+$", ""),
                    path(provider, options.tokenPath()),
                    options.namespace(),
                    trust == null || trust.isEmpty() ? null : path(provider, trust),
                    dataDirectory,
                    keys.tdeVaultNodes());
        } catch (IllegalArgumentException noAddress) {
            throw unusable(provider, "its url is not an address", noAddress);
        }
    }

    /** Returns the settings with which pg_tde asks a KMIP server. */
    public KmipServerSettings kmip(ProviderFile.Provider provider, KmipOptions options) {
        try {
            return new KmipServerSettings(
                    provider.name(),
                    List.of(new KmipHost(options.host(), options.port())),
                    path(provider, options.certPath()),
                    path(provider, options.keyPath()),
                    null,
                    path(provider, options.caPath()),
                    null,
                    keys.tdeCiphers(),
                    WAITS,
                    dataDirectory,
                    /* ofPgTde= */ true);
        } catch (IllegalArgumentException noHost) {
            throw unusable(provider, noHost.getMessage(), noHost);
        }
    }

    private Path path(ProviderFile.Provider provider, String text) {
        Path path = Path.of(text);
        if (path.isAbsolute()) {
            return path;
        }
        if (dataDirectory == null) {
            throw unusable(provider, "its path '" + text + "' starts at a data directory that is not here", null);
        }
        return dataDirectory.resolve(path).toAbsolutePath().normalize();
    }

    private static KeysFailed unusable(
            ProviderFile.Provider provider, @Nullable String why, @Nullable RuntimeException cause) {
        return new KeysFailed(
                "pg_tde's key provider \"" + provider.name() + "\" cannot be used from here: " + why,
                "name one that can be used: cluster.<name>.tde.providers, --keyring or --key-provider",
                cause);
    }
}
