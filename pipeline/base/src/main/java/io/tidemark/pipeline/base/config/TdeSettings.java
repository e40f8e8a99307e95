package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Choice;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How Tidemark handles pg_tde in a cluster: {@code cluster.<name>.tde}.
 *
 * @param providers for each key provider of pg_tde, by its name there, the provider of the configuration that replaces it
 */
public record TdeSettings(State state, SortedMap<String, String> providers, InternalKeys internalKeys) {
    static final Setting<State> STATE = new Setting<>(
            "cluster.*.tde.state",
            Choice.of(State.AUTO, State.OFF),
            "auto",
            Disclosure.OPEN,
            "Whether Tidemark looks for pg_tde in the data directory. `auto`: if the directory contains pg_tde's keys,"
                    + " Tidemark decrypts WAL and pages with them, checks and compresses them, and stores them encrypted with the"
                    + " repository's keys. `off`: Tidemark treats WAL and pages as plain; it then refuses encrypted WAL.",
            "auto");

    static final Setting<String> PROVIDER = new Setting<>(
            "cluster.*.tde.providers.*",
            new SettingType.NameText("a provider"),
            Disclosure.OPEN,
            "The provider under `keys.provider` that Tidemark uses in place of a key provider of pg_tde. The last part of the setting is"
                    + " the provider's name in pg_tde. Needed only if pg_tde's own settings do not work for Tidemark: the server has another address"
                    + " from here, or needs another client certificate, or its certificate is not valid (pg_tde may not verify it, Tidemark always"
                    + " does).",
            "kms");

    static final Setting<InternalKeys> INTERNAL_KEYS = new Setting<>(
            "cluster.*.tde.keep-internal-keys",
            Choice.trueOrFalse(InternalKeys.KEPT, InternalKeys.LEFT_OUT),
            "true",
            Disclosure.OPEN,
            "Whether the repository also stores pg_tde's internal keys, encrypted. `true`: a restore can give each relation its old key even"
                    + " if the principal key is lost. `false`: that needs the principal key. In both cases the repository key alone reads every"
                    + " row, so destroying a principal key does not make backups unreadable.",
            "true");

    static final List<Setting<?>> ALL = List.of(STATE, PROVIDER, INTERNAL_KEYS);

    /** The defaults. */
    public static final TdeSettings STANDARD = new TdeSettings(State.AUTO, new TreeMap<>(), InternalKeys.KEPT);

    public enum State {
        /** Tidemark looks into the data directory to find out whether the cluster is encrypted. */
        AUTO,
        /** Tidemark ignores pg_tde and stores WAL and pages as they are on disk. */
        OFF
    }

    /** Whether a repository also stores pg_tde's internal keys, sealed, with the data that they encrypt. */
    public enum InternalKeys {
        KEPT,
        LEFT_OUT
    }

    public TdeSettings {
        providers = Collections.unmodifiableSortedMap(new TreeMap<>(providers));
    }

    static TdeSettings read(SettingValues values, String cluster) {
        return new TdeSettings(
                values.required(STATE, cluster),
                readProviders(values, cluster),
                values.required(INTERNAL_KEYS, cluster));
    }

    private static SortedMap<String, String> readProviders(SettingValues values, String cluster) {
        SortedMap<String, String> found = new TreeMap<>();
        values.below(PROVIDER, cluster).forEach((provider, ours) -> {
            String key = PROVIDER.key(cluster, provider);
            if (values.providers().contains(ours)) {
                found.put(provider, ours);
            } else {
                values.fault(key, key + ": there is no keys.provider." + ours);
            }
        });
        return found;
    }
}
