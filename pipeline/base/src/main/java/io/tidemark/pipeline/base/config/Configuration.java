package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Names;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.failure.UsageError;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The configuration in force. It is immutable and was validated as a whole. Some commands need a cluster or a repository, and
 * others do not. Commands ask for them through {@link #cluster} and {@link #repositories(List)}, so that every command reports
 * a missing one in the same words.
 */
public record Configuration(
        SortedMap<String, ClusterSettings> clusters,
        SortedMap<String, RepositorySettings> repositories,
        KeySettings keys,
        ArchivePushSettings archivePush,
        ArchiveGetSettings archiveGet,
        BackupDefaults backup,
        RestoreSettings restore,
        Limits limits,
        CompressionSettings compression,
        DaemonRules daemon,
        @Nullable ProxySettings proxy,
        NotifyRules notifications,
        @Nullable String defaultCluster) {
    public static final Setting<String> DEFAULT_CLUSTER = new Setting<>(
            "default-cluster",
            new SettingType.NameText("a cluster"),
            Disclosure.OPEN,
            "The cluster of commands without `--cluster`, if several are configured. `setup` sets it to the first one when it adds a second.",
            "prod");

    /** All settings, in the order in which the documentation shows them. */
    static final List<Setting<?>> ALL = Setting.all(
            List.of(DEFAULT_CLUSTER),
            ClusterSettings.ALL,
            RepositorySettings.ALL,
            KeySettings.ALL,
            ArchivePushSettings.ALL,
            ArchiveGetSettings.ALL,
            BackupDefaults.ALL,
            RestoreSettings.ALL,
            Limits.ALL,
            CompressionSettings.ALL,
            DaemonRules.ALL,
            ProxySettings.ALL,
            NotifyRules.ALL);

    public Configuration {
        clusters = Collections.unmodifiableSortedMap(new TreeMap<>(clusters));
        repositories = Collections.unmodifiableSortedMap(new TreeMap<>(repositories));
    }

    /**
     * Returns the cluster that the command works on.
     *
     * @param name from {@code --cluster}. It may be null if exactly one cluster is configured, or a default. If there is none, a
     *     name alone is enough, because a restore needs no more than that
     */
    public ClusterSettings cluster(@Nullable String name) {
        if (clusters.isEmpty() && name != null && Names.isName(name)) {
            return new ClusterSettings(name, null, null, null, null);
        }
        if (clusters.isEmpty()) {
            throw new UsageError(
                    "no cluster is configured",
                    "`tidemark setup` writes a configuration. Or name one in the configuration file, or with --set cluster.<name>.data-directory=DIR");
        }
        if (name == null) {
            if (defaultCluster != null) {
                return cluster(defaultCluster);
            }
            if (clusters.size() > 1) {
                throw new UsageError("several clusters are configured: " + names(clusters), "say which with --cluster");
            }
            return clusters.values().iterator().next();
        }
        ClusterSettings cluster = clusters.get(name);
        if (cluster == null) {
            throw new UsageError(
                    "no cluster \"" + name + "\" is configured; the configuration has: " + names(clusters));
        }
        return cluster;
    }

    /**
     * Returns the repositories that the command works on, at least one: first the required ones, then the optional ones, each
     * group sorted by name.
     *
     * @param chosen from {@code --repository}; empty for all
     */
    public List<RepositorySettings> repositories(List<String> chosen) {
        if (repositories.isEmpty()) {
            throw new UsageError(
                    "no repository is configured",
                    "name one in the configuration file, or with --set repository.<name>.directory=DIR");
        }
        for (String name : chosen) {
            if (!repositories.containsKey(name)) {
                throw new UsageError(
                        "no repository \"" + name + "\" is configured; the configuration has: " + names(repositories));
            }
        }
        return repositories.values().stream()
                .filter(r -> chosen.isEmpty() || chosen.contains(r.name()))
                .sorted((a, b) -> Boolean.compare(b.required(), a.required()))
                .toList();
    }

    /** Returns the places of all repositories that are in buckets, of S3, Azure or Google. */
    public List<RepositoryPlace> buckets() {
        return repositories.values().stream()
                .map(RepositorySettings::place)
                .filter(place -> place instanceof RepositoryPlace.Bucket || place instanceof RepositoryPlace.Cloud)
                .toList();
    }

    /**
     * Returns whether both configurations store and fetch WAL in the same way. Limits of the process, settings of the daemon,
     * and the rules for taking and removing backups make no difference to that.
     */
    public boolean archivesLike(Configuration other) {
        return archived(clusters).equals(archived(other.clusters))
                && stored(repositories).equals(stored(other.repositories))
                && Objects.equals(defaultCluster, other.defaultCluster)
                && keys.equals(other.keys)
                && Objects.equals(proxy, other.proxy)
                && archivePush.equals(other.archivePush)
                && archiveGet.equals(other.archiveGet)
                && compression.equals(other.compression);
    }

    private static List<ClusterSettings> archived(SortedMap<String, ClusterSettings> clusters) {
        return clusters.values().stream().map(ClusterSettings::withoutBackups).toList();
    }

    private static List<RepositorySettings> stored(SortedMap<String, RepositorySettings> repositories) {
        return repositories.values().stream()
                .map(one -> new RepositorySettings(one.name(), one.place(), one.requirement()))
                .toList();
    }

    private static String names(SortedMap<String, ?> map) {
        return String.join(", ", map.keySet());
    }

    /** Returns whether a repository is reached through a client, and not as a directory. */
    public boolean hasRemoteRepository() {
        return repositories.values().stream().anyMatch(one -> !(one.place() instanceof RepositoryPlace.Directory));
    }

    /** Builds all records. Each group reports its faults to {@code values}, and the result counts only if there was none. */
    public static Configuration read(SettingValues values) {
        SortedMap<String, ClusterSettings> clusters = new TreeMap<>();
        for (String name : values.clusters()) {
            clusters.put(name, ClusterSettings.read(values, name));
        }
        SortedMap<String, RepositorySettings> repositories = new TreeMap<>();
        for (String name : values.repositories()) {
            RepositorySettings.read(values, name).ifPresent(repository -> repositories.put(name, repository));
        }
        return new Configuration(
                clusters,
                repositories,
                KeySettings.read(values),
                ArchivePushSettings.read(values),
                ArchiveGetSettings.read(values),
                BackupDefaults.read(values),
                RestoreSettings.read(values),
                Limits.read(values),
                CompressionSettings.read(values),
                DaemonRules.read(values),
                ProxySettings.read(values),
                NotifyRules.read(values),
                readDefaultCluster(values));
    }

    private static @Nullable String readDefaultCluster(SettingValues values) {
        String name = values.orNull(DEFAULT_CLUSTER);
        if (name != null && !values.clusters().contains(name)) {
            String key = DEFAULT_CLUSTER.key();
            values.fault(key, key + ": there is no cluster." + name);
        }
        return name;
    }
}
