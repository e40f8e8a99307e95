package io.tidemark.pipeline.base.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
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
    public KeySettings {
        providers = Collections.unmodifiableSortedMap(new TreeMap<>(providers));
        recipients = List.copyOf(recipients);
        tdeCiphers = List.copyOf(tdeCiphers);
        tdeVaultNodes = List.copyOf(tdeVaultNodes);
    }
}
