package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.ArchiveGetSettings;
import io.tidemark.pipeline.base.config.ArchivePushSettings;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.CheckRules;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.CompressionSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.CronExpression;
import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.KeyCacheSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.Limits;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.RestoreSettings;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.config.declaration.CheckSettings;
import io.tidemark.pipeline.base.config.declaration.DaemonSettings;
import io.tidemark.pipeline.base.config.declaration.LimitSettings;
import io.tidemark.pipeline.base.config.declaration.ReceiveSettings;
import io.tidemark.pipeline.base.config.declaration.RetentionSettings;
import io.tidemark.pipeline.base.config.declaration.ScheduleSettings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Settings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns written values into the records of package config. It checks the rules that concern several values together.
 */
final class ConfigurationBuilder {
    private final Faults faults;
    private final GivenValues values;

    /** @param given in order; a later value replaces an earlier one of the same key */
    ConfigurationBuilder(List<Given> given, Faults faults) {
        this.faults = faults;
        this.values = new GivenValues(given, faults);
    }

    /** @param remarks warnings to include in the result */
    EffectiveConfiguration build(List<String> remarks, EffectiveConfiguration.Text file) {

        SortedMap<String, ClusterSettings> clusterSettings = new TreeMap<>();
        for (String name : values.clusters()) {
            clusterSettings.put(name, cluster(name));
        }
        SortedMap<String, RepositorySettings> repositorySettings = new TreeMap<>();
        for (String name : values.repositories()) {
            repository(name).ifPresent(settings -> repositorySettings.put(name, settings));
        }
        SortedMap<String, KeyProviderSettings> providerSettings = new TreeMap<>();
        KeyValues keyValues = new KeyValues(values, faults);
        for (String name : values.providers()) {
            keyValues.provider(name).ifPresent(settings -> providerSettings.put(name, settings));
        }
        SiteValues site = new SiteValues(values);
        Configuration configuration = new Configuration(
                clusterSettings,
                repositorySettings,
                new KeySettings(
                        providerSettings,
                        keyValues.recipients(values.recipients()),
                        values.orNull(Settings.RECOVERY_KEY),
                        values.orNull(Settings.RECOVERY_PASSPHRASE),
                        values.orNull(Settings.MEMORY_DIRECTORY),
                        new KeyCacheSettings(
                                values.required(Settings.CACHE_LIFETIME), values.required(Settings.CACHE_STALE_FOR)),
                        keyValues.tdeCiphers(),
                        keyValues.tdeVaultNodes()),
                new ArchivePushSettings(values.required(Settings.PUSH_DEADLINE)),
                new ArchiveGetSettings(values.required(Settings.GET_DEADLINE), values.required(Settings.GET_PATIENCE)),
                new BackupDefaults(
                        values.required(Settings.BACKUP_CHECKPOINT),
                        values.orNull(Settings.BACKUP_MAX_RATE),
                        values.required(Settings.BACKUP_ARCHIVE_TIMEOUT),
                        values.required(Settings.BACKUP_READ),
                        values.required(Settings.BACKUP_CHANGES),
                        values.required(Settings.BACKUP_FORMAT)),
                new RestoreSettings(
                        values.required(Settings.RESTORE_RANGE_SIZE),
                        values.required(Settings.RESTORE_PARALLEL),
                        values.required(Settings.RESTORE_INSTANT_ABOVE)),
                new Limits(
                        values.required(LimitSettings.MEMORY),
                        values.required(LimitSettings.WORKERS),
                        values.orNull(LimitSettings.UPLOAD),
                        values.orNull(LimitSettings.DOWNLOAD)),
                new CompressionSettings(values.required(LimitSettings.COMPRESSION_LEVEL)),
                new DaemonRules(
                        values.required(DaemonSettings.START),
                        values.required(DaemonSettings.IDLE),
                        values.required(DaemonSettings.METRICS)),
                site.proxy(),
                site.notifications(),
                defaultCluster());
        return new EffectiveConfiguration(configuration, values.lines(), remarks, file);
    }

    private @Nullable String defaultCluster() {
        String name = values.orNull(Settings.DEFAULT_CLUSTER);
        if (name != null && !values.clusters().contains(name)) {
            String key = Settings.DEFAULT_CLUSTER.key();
            faults.add(values.originOf(key), key + ": there is no cluster." + name);
        }
        return name;
    }

    private ClusterSettings cluster(String name) {
        return new ClusterSettings(
                name,
                values.orNull(Settings.DATA_DIRECTORY, name),
                values.orNull(Settings.ROOT, name),
                values.orNull(Settings.NODE, name),
                values.orNull(Settings.CONNECTION, name),
                new TdeSettings(
                        values.required(Settings.TDE_STATE, name),
                        tdeProviders(name),
                        values.required(Settings.TDE_INTERNAL_KEYS, name)),
                values.required(Settings.TIME_ZONE, name),
                new ScheduleRules(
                        values.orNull(ScheduleSettings.NORMAL, name),
                        values.orNull(ScheduleSettings.FULL, name),
                        values.required(ScheduleSettings.RANDOM_DELAY, name),
                        values.required(ScheduleSettings.PREFERRED, name),
                        values.orNull(ScheduleSettings.MAX_AGE, name),
                        jobs(name)),
                new RetentionRules(
                        values.orNull(RetentionSettings.LAST, name),
                        values.orNull(RetentionSettings.DAILY, name),
                        values.orNull(RetentionSettings.WEEKLY, name),
                        values.orNull(RetentionSettings.MONTHLY, name),
                        values.orNull(RetentionSettings.YEARLY, name),
                        values.orNull(RetentionSettings.WITHIN, name),
                        values.orNull(RetentionSettings.WINDOW, name),
                        values.required(RetentionSettings.GRACE, name)),
                new RehearsalValues(values, faults).of(name),
                new ReceiveRules(
                        values.required(ReceiveSettings.IN_DAEMON, name),
                        values.orNull(ReceiveSettings.CONNECTION, name),
                        values.required(ReceiveSettings.SLOT, name),
                        values.required(ReceiveSettings.SYNCHRONOUS, name),
                        values.required(ReceiveSettings.INTERVAL, name)),
                new CheckRules(
                        Set.copyOf(listed(CheckSettings.SILENCE, name)),
                        values.orNull(CheckSettings.MAX_KEY_AGE, name),
                        values.orNull(CheckSettings.RPO, name),
                        values.orNull(CheckSettings.RTO, name)),
                listed(ScheduleSettings.CONFIG_FILES, name),
                listed(ScheduleSettings.EXCLUDE, name));
    }

    private <T> List<T> listed(Setting<T> setting, String cluster) {
        String group = setting.key(cluster, "");
        List<T> found = new ArrayList<>();
        for (String key : values.keys()) {
            if (key.startsWith(group)) {
                values.value(setting, cluster, key.substring(group.length())).ifPresent(found::add);
            }
        }
        return List.copyOf(found);
    }

    private Map<String, CronExpression> jobs(String cluster) {
        Map<String, CronExpression> jobs = new TreeMap<>();
        for (Setting<CronExpression> schedule : ScheduleSettings.JOBS) {
            values.value(schedule, cluster)
                    .ifPresent(
                            times -> jobs.put(Setting.split(schedule.pattern()).get(2), times));
        }
        return jobs;
    }

    private SortedMap<String, String> tdeProviders(String cluster) {
        String group = "cluster." + cluster + ".tde.providers.";
        SortedMap<String, String> found = new TreeMap<>();
        for (String key : values.keys()) {
            if (!key.startsWith(group)) {
                continue;
            }
            String provider = key.substring(group.length());
            values.value(Settings.TDE_PROVIDER, cluster, provider).ifPresent(ours -> {
                if (values.providers().contains(ours)) {
                    found.put(provider, ours);
                } else {
                    faults.add(values.originOf(key), key + ": there is no keys.provider." + ours);
                }
            });
        }
        return found;
    }

    private Optional<RepositorySettings> repository(String name) {
        Optional<Path> directory = values.value(Settings.DIRECTORY, name);
        Requirement requirement = values.required(Settings.REQUIRED, name);
        RetentionRules retention = retentionOfRepository(name);
        String group = "repository." + name;
        List<String> kinds = new ArrayList<>();
        for (String kind : List.of("s3", "azure", "gcs", "sftp")) {
            if (values.keys().stream().anyMatch(key -> key.startsWith(group + "." + kind))) {
                kinds.add(kind);
            }
        }
        if (kinds.isEmpty()) {
            if (directory.isEmpty()) {
                values.missing(Settings.DIRECTORY.key(name), group);
            }
            return directory.map(
                    path -> new RepositorySettings(name, new RepositoryPlace.Directory(path), requirement, retention));
        }
        if (directory.isPresent() || kinds.size() > 1) {
            faults.add(
                    values.originOf(group),
                    group + ": expected either " + (directory.isPresent() ? "directory or " : "")
                            + String.join(" or ", kinds));
            return Optional.empty();
        }
        Optional<RepositoryPlace> found = switch (kinds.get(0)) {
            case "azure" -> new CloudValues(values, faults, name).azure();
            case "gcs" -> new CloudValues(values, faults, name).google();
            case "sftp" -> new SftpValues(values, faults, name).place();
            default -> new BucketValues(values, faults).bucket(name);
        };
        return found.map(place -> new RepositorySettings(name, place, requirement, retention));
    }

    private RetentionRules retentionOfRepository(String name) {
        return new RetentionRules(
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.LAST), name),
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.DAILY), name),
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.WEEKLY), name),
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.MONTHLY), name),
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.YEARLY), name),
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.WITHIN), name),
                values.orNull(RetentionSettings.ofRepository(RetentionSettings.WINDOW), name),
                RetentionRules.NONE.grace());
    }
}
