package io.tidemark.pipeline.keys.vault;

import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeyServerKind;
import io.tidemark.pipeline.base.config.declaration.MountPath;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Declares and reads the settings {@code keys.provider.<name>.vault}. */
public final class VaultKind implements KeyServerKind {
    static final Setting<URI> ADDRESS = new Setting<>(
            "keys.provider.*.vault.address",
            new SettingType.ServerAddress(),
            Disclosure.OPEN,
            "The address of a server with Vault or OpenBao. Keys are in a KV store there, as pg_tde uses it; version 2 of the store"
                    + " is recommended. The server's certificate and name are always verified, and redirects are followed only to vault.nodes. http is"
                    + " allowed only for this host, where an agent may listen.",
            "https://vault.example.com:8200");

    static final Setting<URI> NODE = new Setting<>(
            "keys.provider.*.vault.nodes.#",
            new SettingType.TlsAddress(),
            Disclosure.OPEN,
            "The addresses to which a standby Vault may redirect, as each node has it in api_addr. The token is sent to no others.",
            "https://vault2.example.com:8200");

    static final Setting<String> MOUNT = new Setting<>(
            "keys.provider.*.vault.mount",
            new MountPath(),
            "secret",
            Disclosure.OPEN,
            "Where the KV store is mounted. pg_tde calls this mountPath.",
            "secret");

    static final Setting<Path> TOKEN_FILE = new Setting<>(
            "keys.provider.*.vault.token-file",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "A file whose first word is the token. It is read again for each request, so that a token that an agent renews takes"
                    + " effect at once. The token's policy needs `read` on <mount>/data/<key>, and `create` for `init --create-keys`. The file must be readable only by its owner.",
            "/etc/tidemark/vault.token");

    static final Setting<String> NAMESPACE = new Setting<>(
            "keys.provider.*.vault.namespace",
            new SettingType.Token("the name of a namespace"),
            Disclosure.OPEN,
            "Vault's namespace that contains the mount. Without it, the root namespace.",
            "team-a/");

    static final Setting<Path> TRUST = new Setting<>(
            "keys.provider.*.vault.trust",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "Certificates in PEM. One of them must have signed the server's certificate; no others are trusted. Without it, the"
                    + " certificates that Java trusts.",
            "/etc/tidemark/vault-authority.pem");

    @Override
    public String word() {
        return "vault";
    }

    @Override
    public String example() {
        return "vault";
    }

    @Override
    public List<Setting<?>> settings() {
        return List.of(ADDRESS, NODE, MOUNT, TOKEN_FILE, NAMESPACE, TRUST);
    }

    @Override
    public Optional<KeyProviderSettings> read(SettingValues values, String name, String group) {
        URI address = values.needed(ADDRESS, group, name);
        Path tokenFile = values.needed(TOKEN_FILE, group, name);
        String mount = values.required(MOUNT, name);
        String namespace = values.orNull(NAMESPACE, name);
        Path trust = values.orNull(TRUST, name);
        return address == null || tokenFile == null
                ? Optional.empty()
                : Optional.of(new VaultSettings(
                        name, address, mount, tokenFile, namespace, trust, null, values.numbered(NODE, name)));
    }
}
