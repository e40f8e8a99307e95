package io.tidemark.pipeline.keys.vault;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.PrivateFile;
import io.tidemark.pipeline.keys.provider.KeySource;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.server.ServerResources;
import io.tidemark.pipeline.keys.server.ServerSettings;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keys in a KV store of Vault.
 *
 * @param address scheme, host and perhaps a port; http only for the local host
 * @param mount without slashes at its ends
 * @param tokenFile absolute; read it with {@link PrivateFile}
 * @param namespace null for none
 * @param trust absolute path of certificates in PEM; null for the certificates that Java trusts
 * @param dataDirectory of the PostgreSQL server that the token file belongs to; null if the file belongs to Tidemark
 * @param nodes the addresses to which the server may redirect
 */
public record VaultSettings(
        String name,
        URI address,
        String mount,
        Path tokenFile,
        @Nullable String namespace,
        @Nullable Path trust,
        @Nullable Path dataDirectory,
        List<URI> nodes)
        implements ServerSettings {
    @Override
    public String place() {
        return "in Vault at " + address + ", mount " + mount;
    }

    @Override
    public KeySource open(ServerResources resources) {
        VaultKeyProvider vault = VaultKeyProvider.of(this, resources);
        return new KeySource(RecipientKind.VAULT, vault, null, vault, vault);
    }

    @Override
    public ExaminedServer examined(ServerResources resources) {
        return VaultKeyProvider.of(this, resources);
    }

    @Override
    public ProviderFile.Options forPgTde(String key) {
        return new ProviderFile.VaultOptions(
                address.toString(), mount, tokenFile.toString(), trust == null ? null : trust.toString(), namespace);
    }
}
