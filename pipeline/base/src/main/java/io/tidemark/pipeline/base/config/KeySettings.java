package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where keys come from, and which keys can open the keyset of a repository.
 *
 * @param recipients in the order of the configuration. The list may be empty for commands that only read; {@code init} requires
 *     at least one
 * @param recoveryKey file with the private half of the recovery key, in PEM; null if the repository keys are available
 * @param recoveryPassphrase of that file; null if the file is not encrypted
 * @param memory file in which Tidemark remembers the keyset generations that it has used; null for the default place
 * @param cache for the keys of key servers
 * @param tdeCiphers for the KMIP servers that pg_tde's own providers name; empty for the defaults
 * @param tdeVaultNodes where the Vault servers that pg_tde's own providers name may redirect
 */
public record KeySettings(
        SortedMap<String, KeyProviderSettings> providers,
        List<RecipientSettings> recipients,
        @Nullable Path recoveryKey,
        @Nullable SecretReference recoveryPassphrase,
        @Nullable Path memory,
        KeyCacheSettings cache,
        List<String> tdeCiphers,
        List<URI> tdeVaultNodes) {
    public static final Setting<String> TDE_KMIP_CIPHER = new Setting<>(
            "keys.tde.kmip.ciphers.#",
            new SettingType.CipherName(),
            Disclosure.OPEN,
            "Cipher suites by their IANA names, for the KMIP servers that pg_tde's own providers name, in all clusters. Tidemark then offers them only these."
                    + " Without it, Netty's defaults.",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384");

    static final Setting<URI> TDE_VAULT_NODE = new Setting<>(
            "keys.tde.vault.nodes.#",
            new SettingType.TlsAddress(),
            Disclosure.OPEN,
            "The addresses to which the Vault servers that pg_tde's own providers name may redirect, in all clusters. Their tokens are sent to no others.",
            "https://vault2.example.com:8200");

    static final Setting<Path> RECOVERY_KEY = new Setting<>(
            "keys.recovery-key",
            new SettingType.AbsolutePath(),
            Disclosure.NOT_IN_ERRORS,
            "The private recovery key, taken out of its safe. It decrypts the keyset if the repository keys"
                    + " are lost. Give it on the command line of a restore; it works only together with cluster.<name>.root.",
            "/run/safe/recovery.pem");

    static final Setting<SecretReference> RECOVERY_PASSPHRASE = new Setting<>(
            "keys.recovery-passphrase",
            new SecretReference.Text(),
            Disclosure.NOT_IN_ERRORS,
            "Where the passphrase of keys.recovery-key is, if that file is encrypted.",
            "file:/run/safe/passphrase");

    static final Setting<Path> MEMORY_DIRECTORY = new Setting<>(
            "keys.memory",
            new SettingType.AbsolutePath(),
            Disclosure.OPEN,
            "A directory where this host remembers three things between commands: the newest generation of the keyset that"
                    + " it has used, so that nothing is encrypted with an older one if a repository is rolled back; the repositories"
                    + " that accept its cluster, so that archiving a segment needs no listing; and that the principal key of pg_tde"
                    + " cannot be reached, so that for a minute the next segments do not wait for it as long as the first one did."
                    + " Without it, tidemark in $XDG_STATE_HOME or in ~/.local/state. If the directory cannot be written, archiving"
                    + " still works, but lists the repository each time.",
            "/var/lib/postgresql/tidemark-state");

    static final List<Setting<?>> ALL = Setting.all(
            KeyProviderList.allSettings(),
            List.of(TDE_KMIP_CIPHER, TDE_VAULT_NODE),
            RecipientList.ALL,
            List.of(RECOVERY_KEY, RECOVERY_PASSPHRASE, MEMORY_DIRECTORY),
            KeyCacheSettings.ALL);

    public KeySettings {
        providers = Collections.unmodifiableSortedMap(new TreeMap<>(providers));
        recipients = List.copyOf(recipients);
        tdeCiphers = List.copyOf(tdeCiphers);
        tdeVaultNodes = List.copyOf(tdeVaultNodes);
    }

    static KeySettings read(SettingValues values) {
        SortedMap<String, KeyProviderSettings> providers = new TreeMap<>();
        for (String name : values.providers()) {
            KeyProviderList.read(values, name).ifPresent(provider -> providers.put(name, provider));
        }
        return new KeySettings(
                providers,
                RecipientList.read(values),
                values.orNull(RECOVERY_KEY),
                values.orNull(RECOVERY_PASSPHRASE),
                values.orNull(MEMORY_DIRECTORY),
                KeyCacheSettings.read(values),
                values.numbered(TDE_KMIP_CIPHER),
                values.numbered(TDE_VAULT_NODE));
    }

    /** Returns whether there are repository keys, and all of them are at key servers. */
    public boolean needsAServer() {
        List<KeyProviderSettings> daily = recipients.stream()
                .flatMap(one -> one instanceof RecipientSettings.OfProvider of
                        ? Stream.ofNullable(providers.get(of.provider()))
                        : Stream.empty())
                .toList();
        return !daily.isEmpty() && daily.stream().noneMatch(KeyProviderSettings.FromFile.class::isInstance);
    }
}
