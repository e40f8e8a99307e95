package io.tidemark.pipeline.keys.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationDraft;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.server.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A KMIP server or Vault that has a principal key of a cluster. The repository key belongs there too, or the host's disk would decrypt the
 * backups. Archiving must not depend on pg_tde's files, so the configuration has a copy of the settings, as the provider {@value #PROVIDER}.
 *
 * @param provider {@link #PROVIDER}, or the one of ours that stands in for pg_tde's
 * @param place the end of a sentence, such as {@code at the KMIP server kms:5696}
 * @param settings what pg_tde has, by our keys; empty for a stand-in
 * @param proposed the settings below {@code keys.tde} that a new provider needs too
 */
public record KeyServerOfPgTde(
        String provider, String place, Map<String, String> settings, Map<String, String> proposed) {
    public static final String PROVIDER = "pg-tde";
    public static final String GROUP = "keys.provider." + PROVIDER;

    /** The settings that pg_tde decides on. Further hosts, cipher suites and time limits are the user's. */
    private static final Pattern OF_PG_TDE = Pattern.compile(Pattern.quote(GROUP)
            + "\\.(kmip\\.(certificate|key|trust)|vault\\.(address|mount|token-file|namespace|trust))");

    private static final String HOSTS = GROUP + ".kmip.hosts.";
    private static final String ADDRESS = GROUP + ".vault.address";

    /** Returns the servers of the keys in use, that of the WAL first; none if pg_tde has only key rings, or is not on this host. Blocks. */
    public static List<KeyServerOfPgTde> of(ClusterSettings cluster, KeySettings keys) {
        Path data = cluster.dataDirectory();
        return data == null ? List.of() : of(data, cluster.tde(), keys);
    }

    /** Does the same for a data directory that is not configured yet. */
    public static List<KeyServerOfPgTde> of(Path data, TdeSettings tde, KeySettings keys) {
        if (tde.state() == TdeSettings.State.OFF || !Files.isReadable(data.resolve(TdeFiles.DIRECTORY))) {
            return List.of();
        }
        TdeFiles files = TdeDirectory.read(data, TdeFiles.Scope.WAL).inUse();
        return files.headers().values().stream()
                .flatMap(header -> files.provider(header.info()).stream())
                .flatMap(provider -> {
                    String standIn = tde.providers().get(provider.name());
                    return standIn != null
                                    && keys.providers().get(standIn) instanceof ServerSettings ours
                                    && !standIn.equals(PROVIDER)
                            ? Stream.of(new KeyServerOfPgTde(standIn, ours.place(), Map.of(), Map.of()))
                            : copied(provider.options(), data, keys).stream();
                })
                .distinct()
                .toList();
    }

    private static Optional<KeyServerOfPgTde> copied(ProviderFile.Options options, Path data, KeySettings keys) {
        Map<String, String> settings = new LinkedHashMap<>();
        BiConsumer<String, @Nullable String> file = (name, path) -> {
            if (path != null && !path.isEmpty()) {
                settings.put(GROUP + name, data.resolve(path).normalize().toString());
            }
        };
        if (options instanceof ProviderFile.KmipOptions kmip) {
            String host = (kmip.host().contains(":") ? "[" + kmip.host() + "]" : kmip.host()) + ":" + kmip.port();
            settings.put(HOSTS + 0, host);
            file.accept(".kmip.certificate", kmip.certPath());
            file.accept(".kmip.key", kmip.keyPath());
            file.accept(".kmip.trust", kmip.caPath());
            return Optional.of(new KeyServerOfPgTde(
                    PROVIDER, "at the KMIP server " + host, settings, numbered(".kmip.ciphers.", keys.tdeCiphers())));
        }
        if (options instanceof ProviderFile.VaultOptions vault) {
            String address = vault.url().replaceAll("/+$", "");
            settings.put(ADDRESS, address);
            settings.put(GROUP + ".vault.mount", vault.mountPath().replaceAll("^/+|/+$", ""));
            file.accept(".vault.token-file", vault.tokenPath());
            file.accept(".vault.trust", vault.caPath());
            Optional.ofNullable(vault.namespace())
                    .filter(name -> !name.isEmpty())
                    .ifPresent(name -> settings.put(GROUP + ".vault.namespace", name));
            return Optional.of(new KeyServerOfPgTde(
                    PROVIDER,
                    "in Vault at " + QuotedSecrets.inText(address),
                    settings,
                    numbered(".vault.nodes.", keys.tdeVaultNodes())));
        }
        return Optional.empty();
    }

    private static Map<String, String> numbered(String list, List<?> items) {
        Map<String, String> settings = new LinkedHashMap<>();
        items.forEach(item -> settings.put(GROUP + list + settings.size(), item.toString()));
        return settings;
    }

    /**
     * Returns the settings of the provider that follows this server. The user's own ones stay if the server is the same.
     *
     * @param present any settings, of which those of the provider count
     * @throws UsageError if Tidemark would not ask a server in this way
     */
    public Map<String, String> following(Map<String, String> present) {
        Map<String, String> result = new LinkedHashMap<>(settings);
        if (hasAddressIn(present)) {
            present.forEach((key, value) -> {
                if (key.startsWith(GROUP + ".") && !OF_PG_TDE.matcher(key).matches()) {
                    result.put(key, value);
                }
            });
        } else {
            result.putAll(proposed);
        }
        result.forEach((key, value) -> new ConfigurationDraft()
                .set(key, value, "")
                .ifPresent(expected -> {
                    throw new UsageError(
                            "the repository key cannot be kept " + place + ": for " + key + ", expected " + expected,
                            orInAFile("correct pg_tde's provider"));
                }));
        return result;
    }

    private boolean hasAddressIn(Map<String, String> present) {
        String host = settings.get(HOSTS + 0);
        return host == null
                ? settings.containsKey(ADDRESS) && settings.get(ADDRESS).equals(present.get(ADDRESS))
                : present.entrySet().stream()
                        .anyMatch(one -> one.getKey().startsWith(HOSTS)
                                && (one.getValue().equals(host) || (one.getValue() + ":5696").equals(host)));
    }

    /** Returns whether the provider {@link #PROVIDER} has this server's address and files. */
    public boolean isFollowedBy(Map<String, String> present) {
        return hasAddressIn(present)
                && Stream.concat(present.keySet().stream(), settings.keySet().stream())
                        .filter(OF_PG_TDE.asMatchPredicate())
                        .allMatch(key -> Objects.equals(present.get(key), settings.get(key)));
    }

    /** Creates the repository key unless the server has it, and fetches it once. No key file ever takes its place unasked. Blocks. */
    public void createKey(ConfiguredKeys keys, String name) {
        try {
            keys.create(provider, name);
            await(keys.provider(provider).fetch(KeyReference.named(name))).close();
        } catch (KeysFailed | UsageError refused) {
            throw new KeysFailed(
                    refused instanceof KeysFailed failed ? failed.reason() : KeysFailed.Reason.UNUSABLE,
                    "the repository key \"" + name + "\" cannot be made " + place + ", which has pg_tde's keys: "
                            + refused.getMessage(),
                    orInAFile(refused.hint().orElse("fix that, and run the command again")),
                    refused);
        }
    }

    private static String orInAFile(String hint) {
        return hint
                + ". Or add --key-file /etc/tidemark/box.key, if you accept that this host's disk then decrypts the backups without the KMS";
    }
}
